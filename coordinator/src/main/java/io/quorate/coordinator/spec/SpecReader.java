package io.quorate.coordinator.spec;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig.AfterPowerLoss;
import io.quorate.common.model.MemberConfig.Drift;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.coordinator.spec.ClusterSpec.Backup;
import io.quorate.coordinator.spec.ClusterSpec.Certificates;
import io.quorate.coordinator.spec.ClusterSpec.Layout;
import io.quorate.coordinator.spec.ClusterSpec.Management;
import io.quorate.coordinator.spec.ClusterSpec.Member;
import io.quorate.coordinator.spec.ClusterSpec.Policies;
import io.quorate.coordinator.spec.ClusterSpec.Rollout;
import io.quorate.coordinator.spec.MembersReader.Ports;
import io.quorate.coordinator.spec.rules.AllowedUnitSettings;
import io.quorate.coordinator.spec.rules.VersionPath;
import io.quorate.coordinator.spec.rules.VersionRules;
import io.quorate.coordinator.spec.yaml.SafeYaml;
import io.quorate.coordinator.spec.yaml.Section;
import io.quorate.coordinator.spec.yaml.SpecProblems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.Node;

/**
 * Reads the parsed cluster file into a {@link ClusterSpec}. The default of each key is where the
 * key is read, here or in one of the other readers.
 */
final class SpecReader {
  static final List<String> KEYS =
      List.of(
          "cluster",
          "version",
          "members",
          "ports",
          "management",
          "http",
          "paths",
          "etcd",
          "certificates",
          "rollout",
          "backup",
          "maintenance",
          "unit",
          "spares",
          "replaceAfter",
          "drift",
          "afterPowerLoss",
          "allowDowntime",
          "allowEvenMembers",
          "repairFailedMembersFirst",
          "accept");
  private static final Pattern HAZARD = Pattern.compile("[a-z][a-z0-9.-]{1,59}");
  private static final Pattern CODE = Pattern.compile("Q\\d{4}");
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration YEAR = Duration.ofDays(365);

  private final SpecProblems problems;

  SpecReader(SpecProblems problems) {
    this.problems = problems;
  }

  /** Returns empty if the file has errors. They are added to the {@link SpecProblems}. */
  Optional<ClusterSpec> read(Node node) {
    Section root = Section.open(node, "the file", KEYS, problems);
    root.require("cluster", "version", "members");
    Optional<ClusterName> cluster = root.checked("cluster", ClusterName::of);
    Optional<EtcdVersion> version = root.checked("version", EtcdVersion::parse);
    Optional<Management> management = management(root);
    Optional<Http> http = http(root);
    version.ifPresent(v -> checkVersion(root, v, management.isPresent()));
    MembersReader reader = new MembersReader(problems);
    boolean allowEven = root.trueOrFalse("allowEvenMembers", false);
    Ports ports = reader.ports(root, new Ports(2379, 2380));
    List<Member> members = reader.read(root, ports, allowEven || management.isPresent());
    Layout layout = layout(root, cluster, management.isPresent());
    var settings = new SettingsReader(problems).read(root, version, management.isEmpty());
    Certificates certificates = certificates(root);
    Rollout rollout = new RolloutReader(problems).read(root, members);
    Backup backup = backup(root);
    Optional<ClusterSpec.Maintenance> maintenance = MaintenanceReader.read(root);
    Policies policies = policies(root, allowEven, members);
    if (problems.hasErrors() || cluster.isEmpty() || version.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new ClusterSpec(
            cluster.get(),
            version.get(),
            members,
            layout,
            settings,
            certificates,
            rollout,
            backup,
            policies,
            management,
            http,
            maintenance));
  }

  private static Optional<Management> management(Section root) {
    List<String> choices = List.of("watch", "manage");
    return root.read("management", oneOf(choices), choice(choices))
        .filter(word -> word.equals("watch"))
        .map(word -> Management.WATCH);
  }

  private Optional<Http> http(Section root) {
    Set<String> uses = new HashSet<>();
    for (Node entry : root.list("http")) {
      Section.checked(entry, "a user of http", SpecReader::userOfHttp, problems)
          .ifPresent(uses::add);
    }
    return uses.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Http(uses.contains("peers"), uses.contains("clients"), uses.contains("local")));
  }

  private static String userOfHttp(String text) {
    List<String> choices = List.of("peers", "clients", "local");
    if (!choices.contains(text)) {
      throw Problem.of(
              Code.Q1004,
              "'http' can contain %s, but not '%s'"
                  .formatted(String.join(", ", choices), SafeYaml.printable(text)))
          .asException();
    }
    return text;
  }

  private void checkVersion(Section root, EtcdVersion version, boolean isWatched) {
    VersionPath.refusal(version)
        .filter(problem -> !isWatched)
        .ifPresent(problem -> problems.add(root.positionOf("version"), problem));
    VersionRules.flaws(version)
        .forEach(
            flaw ->
                problems.addWarning(
                    root.positionOf("version"),
                    Code.Q3202,
                    "etcd %s: %s".formatted(version, flaw.reason()),
                    "see " + flaw.source()));
  }

  private Layout layout(Section root, Optional<ClusterName> cluster, boolean isWatched) {
    Section paths = root.section("paths", List.of("data", "wal"));
    if (isWatched) {
      String data = paths.text("data").orElse("");
      return new Layout(data, paths.text("wal").orElse(data), unit(root));
    }
    String defaultData = "/var/lib/etcd/" + cluster.map(ClusterName::value).orElse("cluster");
    String data = paths.checked("data", Directories::check).orElse(defaultData);
    String wal = paths.checked("wal", Directories::check).orElse(data + "-wal");
    if (Directories.overlap(data, wal)) {
      problems.add(
          paths.positionOf("wal"),
          Code.Q1008,
          "the directories '%s' and '%s' overlap".formatted(data, wal),
          "put them side by side, such as '%s' and '%s-wal'".formatted(data, data));
    }
    return new Layout(data, wal, unit(root));
  }

  private SortedMap<String, String> unit(Section root) {
    SortedMap<String, String> unit = new TreeMap<>();
    Section section = root.section("unit", AllowedUnitSettings.names());
    for (String key : section.presentKeys()) {
      section
          .read(key, AllowedUnitSettings.expected(key), text -> AllowedUnitSettings.read(key, text))
          .ifPresent(value -> unit.put(key, value));
    }
    return unit;
  }

  private Certificates certificates(Section root) {
    Section section = root.section("certificates", List.of("key", "validity", "names"));
    String key = section.checked("key", SpecReader::keyAlgorithm).orElse("ecdsa-p256");
    Duration validity =
        section
            .duration("validity", Duration.ofMinutes(10), Certificates.LONGEST)
            .orElse(DAY.multipliedBy(90));
    List<String> names = new ArrayList<>();
    for (Node entry : section.list("names")) {
      Section.checked(entry, "a name", Addresses::check, problems).ifPresent(names::add);
    }
    return new Certificates(key, validity, names);
  }

  private static String keyAlgorithm(String text) {
    KeyAlgorithm.parse(text);
    return text;
  }

  private Backup backup(Section root) {
    Section section = root.section("backup", List.of("every", "keep", "keepFor"));
    boolean never =
        section.value("every").isPresent() && section.text("every").equals(Optional.of("never"));
    Optional<Duration> every =
        never
            ? Optional.empty()
            : Optional.of(
                section
                    .duration("every", Duration.ofMinutes(1), DAY.multipliedBy(31))
                    .orElse(Duration.ofHours(6)));
    return new Backup(
        every,
        section.wholeNumber("keep", 1, 10_000).map(Long::intValue).orElse(28),
        section.duration("keepFor", Duration.ofMinutes(10), YEAR.multipliedBy(10)));
  }

  private Policies policies(Section root, boolean allowEven, List<Member> members) {
    List<String> choices = List.of("repair", "report");
    List<HostName> spares = spares(root, members);
    Optional<Duration> replaceAfter =
        root.duration("replaceAfter", Duration.ofSeconds(10), DAY.multipliedBy(31));
    if (replaceAfter.isPresent() && spares.isEmpty()) {
      problems.addWarning(
          root.positionOf("replaceAfter"),
          Code.Q1005,
          "replaceAfter has no effect without spares",
          "name spare hosts: 'spares: [node-4]'");
    }
    return new Policies(
        root.trueOrFalse("allowDowntime", false),
        allowEven,
        root.trueOrFalse("repairFailedMembersFirst", false),
        root.read("drift", oneOf(choices), choice(choices))
            .map(word -> word.equals("repair") ? Drift.REPAIR : Drift.REPORT)
            .orElse(Drift.REPAIR),
        afterPowerLoss(root),
        spares,
        replaceAfter,
        accepted(root));
  }

  private static AfterPowerLoss afterPowerLoss(Section root) {
    List<String> choices = List.of("majority", "all");
    return root.read("afterPowerLoss", oneOf(choices), choice(choices))
        .map(word -> word.equals("all") ? AfterPowerLoss.ALL : AfterPowerLoss.MAJORITY)
        .orElse(AfterPowerLoss.MAJORITY);
  }

  private List<HostName> spares(Section root, List<Member> members) {
    Set<HostName> usedHosts = new HashSet<>();
    members.forEach(member -> usedHosts.add(member.host()));
    List<HostName> spares = new ArrayList<>();
    for (Node entry : root.list("spares")) {
      Optional<HostName> host = Section.checked(entry, "a spare", HostName::of, problems);
      if (host.isPresent() && !usedHosts.add(host.get())) {
        problems.add(
            entry,
            Code.Q1008,
            "the spare host '%s' already has a member of this cluster, or is listed twice"
                .formatted(host.get()),
            "");
      }
      host.ifPresent(spares::add);
    }
    return spares;
  }

  private Set<String> accepted(Section root) {
    Set<String> accepted = new HashSet<>();
    for (Node entry : root.list("accept")) {
      Section.scalar(entry, "an accepted hazard", problems)
          .map(scalar -> scalar.getValue())
          .ifPresent(
              text -> {
                if (canBeAccepted(text)) {
                  accepted.add(text);
                } else {
                  problems.add(
                      entry,
                      Code.Q1004,
                      "'%s' is neither a code nor the name of a hazard"
                          .formatted(SafeYaml.printable(text)),
                      "write what the refusal tells you to accept");
                }
              });
    }
    return accepted;
  }

  private static boolean canBeAccepted(String text) {
    return CODE.matcher(text).matches()
        ? List.of(Code.values()).stream().anyMatch(code -> code.name().equals(text))
        : HAZARD.matcher(text).matches();
  }

  static String oneOf(List<String> choices) {
    return "one of " + String.join(", ", choices);
  }

  static Function<String, Optional<String>> choice(List<String> choices) {
    return text -> Optional.of(text).filter(choices::contains);
  }
}
