package io.quorate.common.tls;

import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.Pem;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;

/**
 * Creates the TLS options of Quorate's own connections. They allow only TLS 1.3, and trust only the
 * given authorities, never those of the operating system. A client always checks the server's name.
 */
public final class TlsOptions {
  private static final Set<String> ONLY_TLS_1_3 = Set.of("TLSv1.3");
  private static final int CONNECT_SECONDS = 10;

  /**
   * All cipher suites of TLS 1.3, in the order that the server prefers. ChaCha20 comes first,
   * because an agent downloads releases of many megabytes, and AES takes five times as long there:
   * to save memory, the agent's JVM uses only its simple compiler.
   */
  private static final List<String> SUITES =
      List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256");

  /** Long, because a handshake takes long on a busy machine. */
  private static final int HANDSHAKE_SECONDS = 30;

  private TlsOptions() {}

  /**
   * Options for a server. It asks for a client certificate, but also accepts clients without one.
   * So whoever answers a request must check who has sent it. The handshake fails if a client
   * certificate is not signed by one of these authorities, has expired, or is not meant for
   * clients.
   */
  public static HttpServerOptions server(Credentials own, List<X509Certificate> clientAuthorities) {
    HttpServerOptions options = new HttpServerOptions();
    options
        .setSsl(true)
        .setUseAlpn(true)
        .setClientAuth(ClientAuth.REQUEST)
        .setKeyCertOptions(keyCert(own))
        .setTrustOptions(authorities(clientAuthorities))
        .setEnabledSecureTransportProtocols(ONLY_TLS_1_3)
        .setSslHandshakeTimeout(HANDSHAKE_SECONDS)
        .setSslHandshakeTimeoutUnit(TimeUnit.SECONDS);
    SUITES.forEach(options::addEnabledCipherSuite);
    return options;
  }

  /**
   * New certificates for a running server, to be given to {@code HttpServer.updateSSLOptions}. New
   * connections use them, and existing connections continue.
   */
  public static ServerSSLOptions renewed(Credentials own, List<X509Certificate> clientAuthorities) {
    return new ServerSSLOptions((ServerSSLOptions) server(own, clientAuthorities).getSslOptions());
  }

  /** Options for a client, with or without a certificate of its own. */
  public static HttpClientOptions client(Optional<Credentials> own, TrustOptions trust) {
    HttpClientOptions options = new HttpClientOptions();
    options
        .setSsl(true)
        .setUseAlpn(true)
        .setVerifyHost(true)
        .setTrustOptions(trust)
        .setEnabledSecureTransportProtocols(ONLY_TLS_1_3)
        .setSslHandshakeTimeout(HANDSHAKE_SECONDS)
        .setSslHandshakeTimeoutUnit(TimeUnit.SECONDS)
        .setConnectTimeout(CONNECT_SECONDS * 1000);
    own.ifPresent(credentials -> options.setKeyCertOptions(keyCert(credentials)));
    return options;
  }

  /**
   * Returns options for one client that ends before its Vert.x does. Vert.x 5.0 keeps each closed
   * client in memory, except shared ones. So this client is shared, under a name that nobody else
   * has.
   */
  public static HttpClientOptions releasedOnClose(HttpClientOptions options) {
    return new HttpClientOptions(options).setShared(true).setName(UUID.randomUUID().toString());
  }

  /** Trusts these authorities and no others. */
  public static TrustOptions authorities(List<X509Certificate> authorities) {
    PemTrustOptions trust = new PemTrustOptions();
    authorities.forEach(authority -> trust.addCertValue(Buffer.buffer(Pem.encode(authority))));
    return trust;
  }

  /**
   * Shows this certificate to the other side. Vert.x would put the key into a PKCS12 store, whose
   * encryption takes many times as long as a handshake. This store is only in memory, so it needs
   * no protection.
   */
  public static KeyCertOptions keyCert(Credentials own) {
    char[] noPassword = new char[0];
    try {
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, noPassword);
      store.setKeyEntry("own", own.key(), noPassword, own.chain().toArray(X509Certificate[]::new));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, noPassword);
      return KeyCertOptions.wrap(keys);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("the %s cannot be used".formatted(own), e);
    }
  }
}
