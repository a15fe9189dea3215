package io.quorate.coordinator.etcd;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Says how a coordinator reaches the etcd cluster that is its store.
 *
 * @param endpoints the client URLs of the members
 */
public record StoreAccess(List<String> endpoints, Optional<EtcdAccess.Tls> tls) {

  public StoreAccess {
    endpoints = List.copyOf(endpoints);
    String scheme = tls.isPresent() ? "https" : "http";
    if (endpoints.isEmpty() || !endpoints.stream().allMatch(url -> isUrl(url, scheme))) {
      throw new IllegalArgumentException(
          "each endpoint must be like %s://HOST:PORT".formatted(scheme));
    }
  }

  private static boolean isUrl(String text, String scheme) {
    URI url = URI.create(text);
    return scheme.equals(url.getScheme())
        && url.getHost() != null
        && url.getPort() > 0
        && url.getPort() < 65536;
  }
}
