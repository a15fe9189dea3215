package io.quorate.coordinator.service.adopt;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Http;
import io.quorate.coordinator.apiv1.FoundClusters;
import io.quorate.coordinator.service.adopt.FoundMember.EtcdOnHost;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.spec.rules.EtcdSettings;
import io.vertx.core.json.Json;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes a cluster that was set up without Quorate.
 *
 * <ol>
 *   <li>Write the cluster file. It contains what all members have in common and what a cluster file
 *       can express. Where Quorate has other defaults than etcd, it says what etcd uses.
 *   <li>Note etcd's other settings in plain words, except for those that Quorate always makes
 *       itself, such as the paths of certificates.
 *   <li>Add the {@link MemberNotes}.
 *   <li>Read the file as if somebody applied it, and note its errors, too.
 * </ol>
 */
final class ClusterDescription {
  private static final String HEADER =
      """
      # Written by quorate adopt. It describes a cluster that runs already.
      # With "management: watch", Quorate changes nothing on its hosts.
      """;

  private static final Pattern PLAIN = Pattern.compile("(?!null$)[A-Za-z0-9/][A-Za-z0-9./_-]*");
  private static final Pattern NOT_ASCII = Pattern.compile("[^\\x20-\\x7e]");
  private static final Pattern VERSION = Pattern.compile("^[0-9]{1,4}\\.[0-9]{1,4}\\.[0-9]{1,4}");
  private static final EtcdVersion OLDEST_MANAGED = new EtcdVersion(3, 4, 0);
  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;

  /** Settings that are elsewhere in the file, or that Quorate makes itself for every member. */
  private static final Pattern COVERED =
      Pattern.compile(
          "name|data-dir|wal-dir|config-file|.*-urls|initial-cluster.*|logger|log-outputs?"
              + "|(peer-)?((client-)?(cert|key)-file|trusted-ca-file|client-cert-auth)");

  private static final String ENABLE_V2 = "enable-v2";

  /** Etcd has it by default since 3.5, and Quorate also sets it for 3.4. */
  private static final String PRE_VOTE = "pre-vote";

  /** Quorate has other defaults for these. Otherwise they would change at the next restart. */
  private static final SortedMap<String, String> DEFAULTS_OF_ETCD =
      new TreeMap<>(
          Map.of(
              "auto-compaction-mode", "periodic",
              "auto-compaction-retention", "0",
              "election-timeout", "1000",
              "heartbeat-interval", "100",
              "quota-backend-bytes", "2147483648"));

  /** All other flags for true or false are false by default. */
  private static final Set<String> TRUE_BY_DEFAULT =
      Set.of(
          "enable-grpc-gateway",
          "experimental-txn-mode-write-with-shared-buffer",
          "initial-election-tick-advance",
          "pre-vote",
          "strict-reconfig-check");

  private final ClusterName name;
  private final List<EtcdOnHost> processes;
  private final List<FoundMember> members;
  private final Map<String, HostName> hostsByAddress;
  private final Instant now;
  private final List<String> notes = new ArrayList<>();
  private final SortedMap<String, String> settingsNotInFile = new TreeMap<>();

  /**
   * @param processes of this cluster; at least one of them has answered
   * @param sameToken other clusters on these hosts that were set up with the same token
   * @param hostsByAddress the hosts on which agents have looked for processes
   */
  ClusterDescription(
      ClusterName name,
      List<EtcdOnHost> processes,
      List<ClusterName> sameToken,
      Map<String, HostName> hostsByAddress,
      Instant now) {
    if (!sameToken.isEmpty()) {
      notes.add(
          "%s was set up with the same token, so a wrong address could mix up the members of the two"
              .formatted(
                  sameToken.stream().map(ClusterName::value).collect(Collectors.joining(", "))));
    }
    this.name = name;
    this.now = now;
    this.processes = List.copyOf(processes);
    this.members = members(processes);
    this.hostsByAddress = hostsByAddress;
  }

  private static List<FoundMember> members(List<EtcdOnHost> processes) {
    return processes.getFirst().etcd().answer().orElseThrow().members().stream()
        .map(
            listed ->
                new FoundMember(
                    listed,
                    processes.stream()
                        .filter(process -> isMember(process.etcd(), listed))
                        .findFirst()))
        .sorted(Comparator.comparing(FoundMember::name))
        .toList();
  }

  private static boolean isMember(FoundEtcd etcd, FoundEtcd.Member listed) {
    return etcd.answer().filter(answer -> answer.memberId().equals(listed.id())).isPresent();
  }

  private List<EtcdOnHost> processes() {
    return members.stream().flatMap(member -> member.found().stream()).toList();
  }

  FoundClusters.Cluster describe() {
    String file =
        HEADER
            + "cluster: %s\nmanagement: watch\nversion: %s\n".formatted(name, quoted(version()))
            + memberLines()
            + http().map("http: %s\n"::formatted).orElse("")
            + settings();
    notes.addAll(settingsNotInFile.values());
    notes.addAll(new MemberNotes(processes, members, hostsByAddress, now).all());
    if (SpecFile.parse(file) instanceof SpecFile.Result.Refused refused) {
      refused
          .problems()
          .forEach(
              problem -> notes.add("the file is not valid yet: " + problem.problem().sentence()));
    }
    return new FoundClusters.Cluster(
        name.value(),
        processes().getFirst().etcd().answer().orElseThrow().clusterId(),
        file,
        Optional.empty(),
        members.stream().map(ClusterDescription::view).toList(),
        notes);
  }

  /**
   * The settings that would be lost if Quorate configured the members, each with a sentence. Only
   * after {@link #describe}.
   */
  SortedMap<String, String> settingsNotInFile() {
    return Collections.unmodifiableSortedMap(settingsNotInFile);
  }

  private static FoundClusters.Member view(FoundMember member) {
    return new FoundClusters.Member(
        member.name(),
        member.found().map(EtcdOnHost::host).map(HostName::value).orElse(""),
        member.found().flatMap(it -> it.etcd().answer()).map(it -> it.version()).orElse(""),
        member.found().map(EtcdOnHost::startedBy).orElse(""),
        member.found().flatMap(EtcdOnHost::firstExpiry));
  }

  /** The oldest version that runs, without what a distribution has added to it. */
  private String version() {
    SortedMap<String, List<String>> versions =
        byValue(process -> process.etcd().answer().map(it -> it.version()).orElse(""));
    if (versions.size() > 1) {
      notes.add("the members run different versions: " + differences(versions));
    }
    EtcdVersion oldest = oldestVersion();
    if (oldest.compareTo(OLDEST_MANAGED) < 0) {
      notes.add(
          "etcd %s is older than 3.4, so Quorate can watch it, but not manage it. Snapshots do not contain data that clients have stored with version 2 of etcd's API"
              .formatted(oldest));
    }
    return oldest.toString();
  }

  private EtcdVersion oldestVersion() {
    return processes().stream()
        .flatMap(process -> process.etcd().answer().stream())
        .map(answer -> plain(answer.version()))
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static EtcdVersion plain(String version) {
    Matcher matcher = VERSION.matcher(version);
    return matcher.find() ? EtcdVersion.parse(matcher.group()) : new EtcdVersion(0, 0, 0);
  }

  private String memberLines() {
    int client = port(FoundMember::clientUrl, CLIENT_PORT);
    int peer = port(FoundMember::peerUrl, PEER_PORT);
    StringBuilder lines = new StringBuilder("members:\n");
    for (FoundMember member : members) {
      if (member.found().isEmpty()) {
        continue;
      }
      String address = member.peerUrl().or(member::clientUrl).map(URI::getHost).orElse("");
      String other = member.clientUrl().map(URI::getHost).orElse(address);
      if (!other.equals(address)) {
        notes.add("%s tells clients the address %s".formatted(member.name(), other));
      }
      lines.append(
          "  - {name: %s, host: %s, address: %s%s}\n"
              .formatted(
                  quoted(member.name()),
                  member.found().get().host(),
                  quoted(address.replaceAll("[\\[\\]]", "")),
                  ownPorts(member, client, peer)));
    }
    if (client != CLIENT_PORT || peer != PEER_PORT) {
      lines.append("ports: {client: %d, peer: %d}\n".formatted(client, peer));
    }
    return lines.toString();
  }

  /** What the members use http for; empty if they do not. */
  Optional<Http> http() {
    Set<Boolean> forClients =
        members.stream()
            .flatMap(
                member ->
                    member.found().stream()
                        .flatMap(process -> process.clientListeners().stream())
                        .filter(url -> url.startsWith("http:"))
                        .map(url -> Http.isForClients(url, text(member.clientUrl()))))
            .collect(Collectors.toSet());
    Http http =
        new Http(
            members.stream().anyMatch(member -> isHttp(member.peerUrl())),
            forClients.contains(true)
                || members.stream().anyMatch(member -> isHttp(member.clientUrl())),
            forClients.contains(false));
    return Optional.of(http).filter(it -> !it.equals(Http.NONE));
  }

  private static String text(Optional<URI> url) {
    return url.map(URI::toString).orElse("");
  }

  private static boolean isHttp(Optional<URI> url) {
    return url.filter(it -> "http".equals(it.getScheme())).isPresent();
  }

  /** The port that the first member has. */
  private int port(Function<FoundMember, Optional<URI>> url, int standard) {
    return members.stream()
        .flatMap(member -> url.apply(member).stream())
        .map(URI::getPort)
        .findFirst()
        .orElse(standard);
  }

  private static String ownPorts(FoundMember member, int client, int peer) {
    int ownClient = member.clientUrl().map(URI::getPort).orElse(client);
    int ownPeer = member.peerUrl().map(URI::getPort).orElse(peer);
    return ownClient == client && ownPeer == peer
        ? ""
        : ", ports: {client: %d, peer: %d}".formatted(ownClient, ownPeer);
  }

  private String settings() {
    StringBuilder lines = new StringBuilder("etcd:\n");
    SortedSet<String> names = new TreeSet<>();
    if (oldestVersion().compareTo(OLDEST_MANAGED) >= 0) {
      names.addAll(DEFAULTS_OF_ETCD.keySet());
      names.add(PRE_VOTE);
    }
    processes().forEach(process -> names.addAll(process.etcd().settings().keySet()));
    for (String setting : names) {
      SortedMap<String, List<String>> values = byValue(process -> value(process, setting));
      String value = values.lastKey();
      if (COVERED.matcher(setting).matches()
          || values.keySet().stream().allMatch(each -> isDefault(setting, each))) {
        continue;
      }
      Optional<String> obstacle = whyNotInFile(setting, values);
      if (obstacle.isPresent()) {
        settingsNotInFile.put(setting, obstacle.get());
      } else {
        lines.append("  %s: %s\n".formatted(setting, quoted(value)));
      }
    }
    version2Data()
        .ifPresent(
            data -> settingsNotInFile.merge(ENABLE_V2, data, (note, more) -> note + ". " + more));
    return lines.toString().endsWith(":\n") ? "" : lines.toString();
  }

  private Optional<String> version2Data() {
    return processes().stream()
        .flatMap(process -> process.etcd().answer().stream())
        .map(FoundEtcd.Answer::version2Keys)
        .filter(keys -> !keys.isEmpty())
        .findFirst()
        .map(
            keys ->
                "Clients have stored data with version 2 of etcd's API, for example %s. Snapshots do not contain it, and etcd 3.6 does not start with it"
                    .formatted(String.join(", ", keys)));
  }

  private String value(EtcdOnHost process, String setting) {
    String value = process.setting(setting);
    if (setting.equals(PRE_VOTE) && value.isEmpty()) {
      return Boolean.toString(oldestVersion().atLeast(3, 5, 0));
    }
    // For the quota, 0 means the default, too.
    boolean isUnset = value.isEmpty() || (setting.startsWith("quota") && value.equals("0"));
    return isUnset ? DEFAULTS_OF_ETCD.getOrDefault(setting, value) : value;
  }

  private static Optional<String> whyNotInFile(
      String setting, SortedMap<String, List<String>> values) {
    String value = values.lastKey();
    if (EtcdSettings.refusal(setting).isPresent()) {
      return Optional.of(EtcdSettings.refusal(setting).get().sentence() + "; here it is " + value);
    }
    if (!EtcdSettings.names().contains(setting)) {
      return Optional.of("Quorate does not know the setting %s: %s".formatted(setting, value));
    }
    if (values.size() > 1) {
      return Optional.of(
          "%s is not the same for all members: %s".formatted(setting, differences(values)));
    }
    return EtcdSettings.read(setting, value).isPresent()
        ? Optional.empty()
        : Optional.of(
            "%s is %s, but a cluster file can only have %s"
                .formatted(setting, value, EtcdSettings.expected(setting)));
  }

  private static boolean isDefault(String setting, String value) {
    return value.isEmpty() || value.equals(Boolean.toString(TRUE_BY_DEFAULT.contains(setting)));
  }

  /** Groups the names of the members by a value that each of them has. */
  private SortedMap<String, List<String>> byValue(Function<EtcdOnHost, String> value) {
    return members.stream()
        .filter(member -> member.found().isPresent())
        .collect(
            Collectors.groupingBy(
                member -> value.apply(member.found().orElseThrow()),
                TreeMap::new,
                Collectors.mapping(FoundMember::name, Collectors.toList())));
  }

  private static String differences(Map<String, List<String>> byValue) {
    return byValue.entrySet().stream()
        .map(
            entry ->
                "%s on %s"
                    .formatted(
                        entry.getKey().isEmpty() ? "nothing" : entry.getKey(),
                        String.join(", ", entry.getValue())))
        .collect(Collectors.joining("; "));
  }

  /**
   * A text in double quotes means the same in YAML as in JSON. A terminal could interpret other
   * characters than ASCII when the file is shown.
   */
  private static String quoted(String text) {
    return PLAIN.matcher(text).matches()
        ? text
        : NOT_ASCII
            .matcher(Json.encode(text))
            .replaceAll(match -> "\\\\u%04x".formatted((int) match.group().charAt(0)));
  }
}
