package io.quorate.coordinator.etcd.live;

import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.Keys;
import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.URI;
import java.util.Set;

/** Configures TLS for connections to members: 1.3 if the member supports it, and at least 1.2. */
final class EtcdTlsOptions {
  private static final String TLS_1_3 = "TLSv1.3";
  private static final String TLS_1_2 = "TLSv1.2";

  private EtcdTlsOptions() {}

  static void apply(EtcdAccess.Tls tls, HttpClientOptions options) {
    options
        .setSsl(true)
        .setEnabledSecureTransportProtocols(Set.of(TLS_1_3, TLS_1_2))
        .setVerifyHost(true)
        .setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(tls.authorities())))
        .setKeyCertOptions(keyCert(tls));
  }

  private static KeyCertOptions keyCert(EtcdAccess.Tls tls) {
    try {
      return TlsOptions.keyCert(
          new Credentials(Keys.privateFromPem(tls.key()), Certificates.fromPem(tls.certificate())));
    } catch (IllegalArgumentException e) {
      // The owner may have supplied the key for the store. Vert.x is slower, but knows more
      // formats, and reports a damaged key with each call.
      return new PemKeyCertOptions()
          .addCertValue(Buffer.buffer(tls.certificate()))
          .addKeyValue(Buffer.buffer(tls.key()));
    }
  }

  /** Returns the host, without the brackets of a literal IPv6 address. */
  static String host(URI url) {
    String host = url.getHost();
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }
}
