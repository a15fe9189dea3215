package io.quorate.agent.session;

import io.quorate.common.model.HostName;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The identity of this agent: its key, its certificate, and the certificate authorities by which it
 * recognizes its coordinator.
 */
public record Identity(Credentials own, List<X509Certificate> authorities) {
  private static final String URI = "quorate://agent/";

  public Identity {
    authorities = List.copyOf(authorities);
    if (Certificates.uris(own.certificate()).stream().noneMatch(uri -> uri.startsWith(URI))) {
      throw new IllegalArgumentException("not the certificate of an agent");
    }
  }

  public HostName host() {
    return HostName.of(
        Certificates.uris(own.certificate()).stream()
            .filter(uri -> uri.startsWith(URI))
            .findFirst()
            .orElseThrow()
            .substring(URI.length()));
  }

  /**
   * Returns when to ask for a new certificate: after 40 to 50 % of the validity of the present one.
   * Hosts that joined together have a different jitter, so they do not renew together.
   *
   * @param jitter a random number from 0 to 1, which must be the same at each call
   */
  Instant renewal(double jitter) {
    Instant from = own.certificate().getNotBefore().toInstant();
    Duration life = Duration.between(from, own.certificate().getNotAfter().toInstant());
    return from.plusMillis((long) (life.toMillis() * (0.5 - 0.1 * jitter)));
  }
}
