package io.quorate.agent.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.host.HostFiles;
import io.quorate.agent.host.Layout;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Keys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * Sends single HTTPS requests to etcd with one of a member's certificates: the agent's client
 * certificate at client ports, and the member's peer certificate at peer ports. With each
 * certificate, only the authority that belongs to it is trusted. Only in a cluster whose members
 * use http, requests without TLS are possible.
 *
 * <p>This class uses the oldest HTTP client of the JDK. That client is always available, costs
 * nothing until it is used, and blocks, which is right on a virtual thread.
 *
 * <p>The certificates are read from the disk for each request, so new ones are used at once. While
 * they are the same, TLS sessions are resumed, which saves both sides most of the work of a
 * handshake.
 */
public final class MemberHttpsClient {
  private static final int DEADLINE_MILLIS = 3000;
  private static final int LARGEST = 1 << 20;

  private final HostFiles files;
  private final Layout layout;
  private final Map<Whose, Known> contexts = new ConcurrentHashMap<>();

  /** Selects one of the certificates that this host has for a cluster. */
  public enum Use {
    AGENT("agent", "client-ca.crt"),
    PEER("peer", "peer-ca.crt");

    private final String pair;
    private final String authorities;

    Use(String pair, String authorities) {
      this.pair = pair;
      this.authorities = authorities;
    }
  }

  private record Whose(ClusterName cluster, Use use) {}

  private record Known(Material material, SSLContext context) {}

  private record Material(String key, String certificate, String authorities) {}

  /**
   * @param clusterId the id of the cluster to which etcd says it belongs, in hex; empty if it names
   *     none
   */
  public record Reply(int status, String body, String clusterId) {}

  public MemberHttpsClient(HostFiles files, Layout layout) {
    this.files = files;
    this.layout = layout;
  }

  /**
   * Returns the URL at which the member on this host answers now. This is http only if the member
   * does not accept https, because it still runs as before Quorate.
   */
  public String localUrl(MemberConfig member) {
    String url = EtcdYaml.localUrl(member);
    boolean hasUsedHttp =
        member.conduct().formerUnit().filter(FormerUnit::toldClientsHttp).isPresent();
    if (!hasUsedHttp || member.endpoints().http().isEmpty()) {
      return url;
    }
    String path = "/version";
    try {
      get(member, url + path);
      return url;
    } catch (ConnectException | SocketTimeoutException e) {
      return url;
    } catch (IOException e) {
      String plain = url.replaceFirst("^https:", "http:");
      try {
        return get(member, plain + path).status() == 200 ? plain : url;
      } catch (IOException alsoPlain) {
        return url;
      }
    }
  }

  public Reply post(MemberConfig member, String url, String body) throws IOException {
    HttpURLConnection connection = open(member, Use.AGENT, url);
    connection.setRequestMethod("POST");
    connection.setDoOutput(true);
    connection.setRequestProperty("Content-Type", "application/json");
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body.getBytes(UTF_8));
    }
    return reply(connection);
  }

  Reply get(MemberConfig member, String url) throws IOException {
    return reply(open(member, Use.AGENT, url));
  }

  /** Sends a request to a peer port, with the member's peer certificate. */
  public Reply getAsPeer(MemberConfig member, String url) throws IOException {
    return reply(open(member, Use.PEER, url));
  }

  private static Reply reply(HttpURLConnection connection) throws IOException {
    try {
      int status = connection.getResponseCode();
      String clusterId = connection.getHeaderField("X-Etcd-Cluster-ID");
      try (InputStream in =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Reply(
            status,
            in == null ? "" : new String(in.readNBytes(LARGEST), UTF_8),
            clusterId == null ? "" : clusterId);
      }
    } finally {
      connection.disconnect();
    }
  }

  private HttpURLConnection open(MemberConfig member, Use use, String url) throws IOException {
    if (!(URI.create(url).toURL().openConnection() instanceof HttpURLConnection connection)) {
      throw new IOException(url + " is not https");
    }
    if (connection instanceof HttpsURLConnection secured) {
      secured.setSSLSocketFactory(context(member.id().cluster(), use).getSocketFactory());
    } else if (member.endpoints().http().isEmpty()) {
      throw new IOException(url + " is not https, and no member of this cluster uses http");
    }
    connection.setConnectTimeout(DEADLINE_MILLIS);
    connection.setReadTimeout(DEADLINE_MILLIS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Connection", "close");
    return connection;
  }

  /** Returns the TLS context for this certificate. Clients and servers can use it. */
  public SSLContext context(ClusterName cluster, Use use) throws IOException {
    Path tls = layout.tls(cluster);
    Material material =
        new Material(
            text(tls.resolve(use.pair + ".key")),
            text(tls.resolve(use.pair + ".crt")),
            authorities(tls, use));
    Whose whose = new Whose(cluster, use);
    Known known = contexts.get(whose);
    if (known == null || !known.material.equals(material)) {
      known = new Known(material, context(material, tls));
      contexts.put(whose, known);
    }
    return known.context;
  }

  private static SSLContext context(Material material, Path tls) throws IOException {
    try {
      return TlsContexts.trustingAuthorities(
          Certificates.fromPem(material.authorities),
          Keys.privateFromPem(material.key),
          Certificates.fromPem(material.certificate));
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException("the certificates in " + tls + " cannot be used", e);
    }
  }

  private String authorities(Path tls, Use use) throws IOException {
    Optional<String> ofServers =
        use == Use.AGENT
            ? files.text(tls.resolve(MemberCertificates.SERVER_AUTHORITIES))
            : Optional.empty();
    return ofServers.isPresent() ? ofServers.get() : text(tls.resolve(use.authorities));
  }

  private String text(Path file) throws IOException {
    return new String(files.read(file), UTF_8);
  }
}
