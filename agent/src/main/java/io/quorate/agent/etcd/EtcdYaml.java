package io.quorate.agent.etcd;

import io.quorate.agent.host.Layout;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Setting;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders the configuration file of a member. The file must contain all settings, because etcd
 * ignores flags and environment variables if it has a configuration file.
 *
 * <p>This class derives everything about names, addresses, directories and certificates. The other
 * settings come from the member configuration. A setting that would override a derived one, or
 * break a guarantee, is refused, whatever the coordinator says. The others are rendered by their
 * type alone: texts in quotes, durations as integer nanoseconds.
 */
public final class EtcdYaml {
  private static final Pattern KEY = Pattern.compile("[a-z][a-z0-9-]{1,80}");
  private static final Pattern URLS =
      Pattern.compile("(https?://[A-Za-z0-9.:\\[\\]-]{1,100}:[0-9]{1,5}(,(?!$)|$)){1,10}");
  private static final Set<String> FORMER =
      Set.of(
          FormerUnit.ADVERTISED,
          "listen-client-urls",
          "listen-client-http-urls",
          "listen-metrics-urls",
          "listen-peer-urls");

  /**
   * Each of these settings would break a guarantee about the data, the quorum, the identity of the
   * member, or secrecy.
   */
  private static final Set<String> NEVER =
      Set.of(
          "unsafe-no-fsync",
          "force-new-cluster",
          "force-new-cluster-bump-amount",
          "next-cluster-version-compatible",
          "strict-reconfig-check",
          "auto-tls",
          "peer-auto-tls",
          "proxy",
          "enable-v2",
          "experimental-enable-v2v3",
          "v2-deprecation",
          "config-file",
          "socket-reuse-port",
          "client-transport-security",
          "peer-transport-security",
          "discovery",
          "discovery-srv",
          "discovery-token",
          "discovery-endpoints",
          "listen-metrics-urls",
          "listen-client-http-urls");

  private final MemberConfig member;
  private final Layout layout;
  private final boolean forceNewCluster;

  public EtcdYaml(MemberConfig member, Layout layout, boolean forceNewCluster) {
    this.member = member;
    this.layout = layout;
    this.forceNewCluster = forceNewCluster;
  }

  /** The URL at which programs on this host reach the member. */
  public static String localUrl(MemberConfig member) {
    MemberConfig.Endpoints endpoints = member.endpoints();
    // The certificate of a member that was set up without Quorate may not contain the loopback
    // address. And etcd may only accept http there.
    return loopback(endpoints.address())
            || member.conduct().formerUnit().isPresent()
            || endpoints.http().isPresent()
        ? endpoints.clientUrl()
        : "https://127.0.0.1:" + endpoints.clientPort();
  }

  /** Returns the text of the file. */
  public String render() {
    StringBuilder yaml = new StringBuilder("# Written by Quorate; edits are put back.\n");
    structure().forEach((key, value) -> line(yaml, "", key, value));
    settings().forEach((key, value) -> line(yaml, "", key, value));
    security(yaml, "client-transport-security", "server", "client-ca.crt");
    security(yaml, "peer-transport-security", "peer", "peer-ca.crt");
    return yaml.toString();
  }

  /**
   * Returns the settings as command line flags, so that {@link FlagCheck} can ask a release of etcd
   * whether it knows them.
   */
  public List<String> flags() {
    List<String> flags = new ArrayList<>();
    structure().forEach((key, value) -> flags.add("--" + key + "=" + value));
    settings().forEach((key, value) -> flags.add("--" + key + "=" + value));
    flags.add("--client-cert-auth=true");
    flags.add("--peer-client-cert-auth=true");
    return flags;
  }

  private Map<String, Setting> structure() {
    MemberConfig.Endpoints endpoints = member.endpoints();
    DataPlaces places = DataPlaces.of(member, layout);
    Map<String, Setting> keys = new LinkedHashMap<>();
    text(keys, "name", member.id().member().value());
    text(keys, "data-dir", places.data().toString());
    text(keys, "wal-dir", places.wal().toString());
    text(keys, "listen-peer-urls", listen(endpoints.peerUrl(), endpoints.peerPort()));
    text(keys, "listen-client-urls", listenForClients());
    text(keys, FormerUnit.ADVERTISED, endpoints.advertisedClientUrl());
    formerListeners().forEach((key, value) -> text(keys, key, asBefore(key, value)));
    text(keys, "initial-advertise-peer-urls", endpoints.peerUrl());
    text(
        keys,
        "initial-cluster",
        member.formation().initialMembers().entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue())
            .collect(Collectors.joining(",")));
    text(keys, "initial-cluster-state", member.formation().joinsExisting() ? "existing" : "new");
    text(keys, "initial-cluster-token", member.formation().token());
    keys.put("strict-reconfig-check", new Setting.Truth(true));
    // The agent asks etcd through this gateway. It is off by default if etcd has a configuration
    // file.
    keys.put("enable-grpc-gateway", new Setting.Truth(true));
    text(keys, "logger", "zap");
    keys.put("log-outputs", new Setting.Text("stderr"));
    if (forceNewCluster) {
      keys.put("force-new-cluster", new Setting.Truth(true));
    }
    return keys;
  }

  /** Somebody may use any of the URLs at which the member has listened so far. */
  private SortedMap<String, String> formerListeners() {
    SortedMap<String, String> listeners =
        member.conduct().formerUnit().map(FormerUnit::listeners).orElseGet(TreeMap::new);
    listeners.forEach(
        (key, urls) -> {
          if (!FORMER.contains(key) || !URLS.matcher(urls).matches()) {
            throw Problem.of(Code.Q1010, "this host does not accept these URLs to listen at")
                .asException();
          }
        });
    return listeners;
  }

  /** The former URLs, with the protocols that are accepted now. */
  private String asBefore(String key, String urls) {
    boolean isForClients = member.endpoints().usesHttp(Http::clients);
    return switch (key) {
      case "listen-metrics-urls" -> urls;
      case "listen-peer-urls" -> urls.replaceAll("https?:", scheme(Http::peers) + ":");
      case FormerUnit.ADVERTISED -> isForClients ? urls : urls.replace("http:", "https:");
      default -> withProtocols(urls);
    };
  }

  /**
   * Etcd can accept https and http at the same port. Clients in the network can use both while they
   * change. Https is never replaced by http.
   */
  private String withProtocols(String urls) {
    MemberConfig.Endpoints endpoints = member.endpoints();
    String advertised =
        member.conduct().formerUnit().stream()
            .flatMap(former -> Stream.ofNullable(former.listeners().get(FormerUnit.ADVERTISED)))
            .findFirst()
            .orElseGet(endpoints::advertisedClientUrl);
    return Stream.of(urls.split(",", -1))
        .flatMap(
            url -> {
              String secured = url.replace("http:", "https:");
              if (url.equals(secured)) {
                return Stream.of(url);
              }
              boolean isForClients = Http.isForClients(url, advertised);
              if (!endpoints.usesHttp(isForClients ? Http::clients : Http::local)) {
                return Stream.of(secured);
              }
              // Old versions of etcd often fail with both. There, clients cannot use http.
              return endpoints.usesHttp(Http::clients) ? Stream.of(secured, url) : Stream.of(url);
            })
        .distinct()
        .collect(Collectors.joining(","));
  }

  private String scheme(Predicate<Http> purpose) {
    return member.endpoints().usesHttp(purpose) ? "http" : "https";
  }

  private SortedMap<String, Setting> settings() {
    SortedMap<String, Setting> settings = new TreeMap<>(member.settings());
    Set<String> derived = structure().keySet();
    for (Map.Entry<String, Setting> entry : settings.entrySet()) {
      String key = entry.getKey();
      boolean certificates = key.endsWith("-file") || key.contains("cert-a");
      if (!KEY.matcher(key).matches()
          || NEVER.contains(key)
          || derived.contains(key)
          || certificates) {
        throw Problem.of(
                Code.Q1010,
                "this host does not accept the setting '%s' from a coordinator"
                    .formatted(key.replaceAll("[^a-z0-9-]", "?")))
            .asException();
      }
    }
    return settings;
  }

  private String listenForClients() {
    MemberConfig.Endpoints endpoints = member.endpoints();
    List<String> urls = new ArrayList<>();
    String own = listen(endpoints.clientUrl(), endpoints.clientPort());
    urls.add(own);
    if (endpoints.usesHttp(Http::clients)) {
      urls.add(own.replace("https:", "http:"));
    }
    boolean everywhere = !own.equals(endpoints.clientUrl());
    if (!everywhere && !loopback(endpoints.address())) {
      urls.add(withProtocols("http://127.0.0.1:" + endpoints.clientPort()));
    }
    return String.join(",", urls);
  }

  private String listen(String url, int port) {
    String address = member.endpoints().address();
    return listenAddress(address).equals(address)
        ? url
        : URI.create(url).getScheme() + "://" + listenAddress(address) + ":" + port;
  }

  /**
   * etcd can listen only on IP addresses and on {@code localhost}. If the member's address is
   * another name, etcd listens on all addresses of the host.
   */
  public static String listenAddress(String address) {
    boolean canListen =
        address.contains(":") || address.matches("[0-9.]+") || address.equals("localhost");
    return canListen ? address : "0.0.0.0";
  }

  private static boolean loopback(String address) {
    return address.startsWith("127.")
        || address.startsWith("::1")
        || address.startsWith("localhost");
  }

  private void security(StringBuilder yaml, String key, String use, String authority) {
    ClusterName cluster = member.id().cluster();
    yaml.append(key).append(":\n");
    line(yaml, "  ", "cert-file", tls(cluster, use + ".crt"));
    line(yaml, "  ", "key-file", tls(cluster, use + ".key"));
    if (use.equals("server")
        && member.conduct().formerUnit().filter(FormerUnit::acceptsAnyClient).isPresent()) {
      return;
    }
    line(yaml, "  ", "trusted-ca-file", tls(cluster, authority));
    line(yaml, "  ", "client-cert-auth", new Setting.Truth(true));
  }

  private Setting tls(ClusterName cluster, String file) {
    return new Setting.Text(layout.tls(cluster).resolve(file).toString());
  }

  private static void text(Map<String, Setting> keys, String key, String value) {
    keys.put(key, new Setting.Text(value));
  }

  private static void line(StringBuilder yaml, String indent, String key, Setting value) {
    String rendered =
        switch (value) {
          case Setting.Text text ->
              key.equals("log-outputs") ? "[" + quoted(text.value()) + "]" : quoted(text.value());
          case Setting.Whole whole -> Long.toString(whole.value());
          case Setting.Truth truth -> Boolean.toString(truth.value());
          case Setting.Span span -> Long.toString(span.value().toNanos());
        };
    yaml.append(indent).append(key).append(": ").append(rendered).append('\n');
  }

  private static String quoted(String text) {
    if (text.chars().anyMatch(c -> c < ' ' || c == 0x7f || c == 0x85 || c == 0x2028 || c == 0x2029)
        || text.length() > 4096) {
      throw Problem.of(Code.Q1007, "a setting contains a control character or is too long")
          .asException();
    }
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
