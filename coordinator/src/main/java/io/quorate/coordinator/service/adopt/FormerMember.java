package io.quorate.coordinator.service.adopt;

import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberDirectory;
import io.quorate.common.pki.Certificates;
import io.quorate.coordinator.service.adopt.FoundMember.EtcdOnHost;
import io.quorate.coordinator.spec.ClusterSpec;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A member that was set up without Quorate, and what it keeps when Quorate manages it.
 *
 * @param wanted the member in the cluster file
 * @param http what the cluster file says about http
 * @param listed what the cluster says about it
 * @param process how it runs
 */
record FormerMember(
    ClusterSpec.Member wanted, Optional<Http> http, FoundEtcd.Member listed, EtcdOnHost process) {
  private static final List<String> PAIR_FOR_CLIENTS = List.of("cert-file", "key-file");
  private static final List<String> PAIR_FOR_PEERS = List.of("peer-cert-file", "peer-key-file");

  /** Distributions add something to the version, for example {@code +dfsg}. */
  private static final Pattern SUFFIX = Pattern.compile("[-+~].*");

  private static final List<String> LISTENERS =
      List.of(
          "listen-client-urls",
          "listen-client-http-urls",
          "listen-metrics-urls",
          "listen-peer-urls");
  private static final String AUTHORITIES_FOR_CLIENTS = "trusted-ca-file";
  private static final String AUTHORITIES_FOR_PEERS = "peer-trusted-ca-file";

  /** Why Quorate cannot manage this member, in sentences without its name. */
  List<String> obstacles(EtcdVersion version) {
    List<String> obstacles = new ArrayList<>();
    String unit = process.startedBy();
    if (!unit.endsWith(".service")) {
      obstacles.add("is started by %s, and not by a systemd unit".formatted(unit));
    } else if (unit.startsWith("etcd@")) {
      obstacles.add("runs in the unit %s, and Quorate's own units have such names".formatted(unit));
    }
    String running = process.etcd().answer().map(FoundEtcd.Answer::version).orElse("");
    if (!SUFFIX.matcher(running).replaceFirst("").equals(version.toString())) {
      obstacles.add("runs etcd %s, and the file says %s".formatted(running, version));
    }
    // Members can tell clients an https URL and still accept http.
    String clientUrl =
        listed.clientUrls().equals(List.of(endpoints().clientUrl()))
            ? endpoints().clientUrl()
            : endpoints().advertisedClientUrl();
    differs("clients", listed.clientUrls(), clientUrl).ifPresent(obstacles::add);
    differs("other members", listed.peerUrls(), endpoints().peerUrl()).ifPresent(obstacles::add);
    neededFiles().stream()
        .filter(setting -> process.file(setting).isEmpty())
        .forEach(setting -> obstacles.add("has no " + setting));
    if ((usesTlsWithPeers() && authoritiesForPeers().isEmpty())
        || (usesTlsWithClients() && authoritiesForClients().isEmpty())) {
      obstacles.add(
          "trusts no authority that Quorate can read: a file must have 1 to 4 certificates of authorities");
    }
    for (String path : directoriesWithoutNested()) {
      MemberDirectory.refusalToKeep(path)
          .ifPresent(
              why -> obstacles.add("has the directory %s, which is %s".formatted(path, why)));
    }
    if (!process.setting("listen-client-http-urls").isEmpty()) {
      obstacles.add("has listen-client-http-urls, and then the agent cannot ask etcd");
    }
    String gateway = process.setting("enable-grpc-gateway");
    boolean isOnByDefault = version.atLeast(3, 5, 0) || process.setting("config-file").isEmpty();
    if (gateway.equals("false") || (gateway.isEmpty() && !isOnByDefault)) {
      obstacles.add("needs enable-grpc-gateway: true, because the agent asks etcd through it");
    }
    return obstacles;
  }

  /** The certificates, keys and authorities without which the member could not use TLS. */
  private List<String> neededFiles() {
    List<String> files = new ArrayList<>();
    if (usesTlsWithClients()) {
      files.addAll(PAIR_FOR_CLIENTS);
    }
    if (usesTlsWithPeers()) {
      files.addAll(PAIR_FOR_PEERS);
      files.add(AUTHORITIES_FOR_PEERS);
    }
    if (usesTlsWithClients() && !acceptsAnyClient()) {
      files.add(AUTHORITIES_FOR_CLIENTS);
    }
    return files;
  }

  private boolean usesTlsWithPeers() {
    return !endpoints().usesHttp(Http::peers);
  }

  /** The member may also accept clients that use http. */
  private boolean usesTlsWithClients() {
    return !endpoints().usesHttp(Http::clients)
        || process.clientListeners().stream().anyMatch(url -> url.startsWith("https:"));
  }

  private static Optional<String> differs(String whom, List<String> urls, String wanted) {
    return urls.equals(List.of(wanted))
        ? Optional.empty()
        : Optional.of(
            "tells %s the address %s, and the file says %s"
                .formatted(whom, String.join(", ", urls), wanted));
  }

  private List<String> directoriesWithoutNested() {
    MemberConfig.Directories all = directories();
    return all.wal().startsWith(all.data() + "/")
        ? List.of(all.data())
        : List.of(all.data(), all.wal());
  }

  MemberConfig.Endpoints endpoints() {
    return new MemberConfig.Endpoints(
        wanted.address(), wanted.clientPort(), wanted.peerPort(), http);
  }

  /** By default, the log is in the data directory. */
  MemberConfig.Directories directories() {
    String data = process.dataDirectory();
    return new MemberConfig.Directories(data, process.walDirectory().orElse(data + "/member/wal"));
  }

  private boolean acceptsAnyClient() {
    return usesTlsWithClients()
        && process.setting(AUTHORITIES_FOR_CLIENTS).isEmpty()
        && !process.setting("client-cert-auth").equals("true");
  }

  FormerUnit unit(EtcdVersion version, String lineage, FormerUnit.Authorities authorities) {
    SortedMap<String, String> files = new TreeMap<>();
    neededFiles().stream()
        .filter(setting -> PAIR_FOR_CLIENTS.contains(setting) || PAIR_FOR_PEERS.contains(setting))
        .forEach(setting -> process.file(setting).ifPresent(path -> files.put(setting, path)));
    SortedMap<String, String> listeners = new TreeMap<>();
    LISTENERS.stream()
        .filter(setting -> !process.setting(setting).isEmpty())
        .forEach(setting -> listeners.put(setting, process.setting(setting).replaceAll("\\s", "")));
    listeners.put(FormerUnit.ADVERTISED, listed.clientUrls().getFirst());
    return new FormerUnit(
        process.startedBy(),
        process.etcd().launch().user(),
        version,
        directories(),
        lineage,
        true,
        listeners,
        acceptsAnyClient(),
        files,
        authorities);
  }

  /** None if the members use http among each other. */
  Set<X509Certificate> authoritiesForPeers() {
    return usesTlsWithPeers() ? authorities(AUTHORITIES_FOR_PEERS) : Set.of();
  }

  /**
   * None if clients can only use http. If clients need no certificate, the authority of the members
   * is the best guess.
   */
  Set<X509Certificate> authoritiesForClients() {
    if (!usesTlsWithClients()) {
      return Set.of();
    }
    return authorities(acceptsAnyClient() ? AUTHORITIES_FOR_PEERS : AUTHORITIES_FOR_CLIENTS);
  }

  /** Returns the certificates in the file that are really authorities. */
  private Set<X509Certificate> authorities(String setting) {
    return process.etcd().certificates().stream()
        .filter(certificate -> certificate.setting().equals(setting))
        .flatMap(certificate -> parse(certificate.der()).stream())
        .filter(certificate -> certificate.getBasicConstraints() >= 0)
        .collect(Collectors.toSet());
  }

  private static Optional<X509Certificate> parse(String base64) {
    try {
      return Optional.of(Certificates.fromDer(Base64.getDecoder().decode(base64)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
