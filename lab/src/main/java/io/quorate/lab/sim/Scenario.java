package io.quorate.lab.sim;

import io.quorate.agent.release.Archives;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Release;
import io.quorate.coordinator.spec.SpecText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The changes that a cluster can go through. Each scenario has a cluster file before the change and
 * one after it.
 */
enum Scenario {
  BOOTSTRAP,
  SETTING,
  UPGRADE,
  MINOR,
  ROLLBACK,
  GROW,
  SHRINK,
  /** Replaces a member whose host is lost for good. */
  REPLACE,
  /** Replaces a healthy member. */
  REPLACE_ALIVE,
  MOVE,
  /** Empties two hosts: their members move to other hosts, one after the other. */
  DRAIN,
  RESTART,
  /** Replaces the certificate authorities. Sometimes the owner wants the old ones again. */
  AUTHORITIES,
  /** Moves a member. The owner wants it back before the move is complete. */
  MOVE_BACK,
  /** Upgrades the cluster. The owner wants the old version again before the upgrade is complete. */
  UPGRADE_BACK,
  /** Goes back to the previous minor version, with etcd's own procedure for this. */
  DOWNGRADE,
  /** Upgrades the cluster, and pauses the rollout for a while. */
  PAUSE,
  /**
   * Creates a cluster from a snapshot. The first member starts with the snapshot, and the others
   * join as learners.
   */
  SEED,
  /**
   * Restores all members from one snapshot, sometimes a second time before the first restore is
   * complete.
   */
  RESTORE,
  /** Recovers the cluster from a survivor after a majority of the hosts was lost. */
  RECOVER,
  DELETE,
  /** Watches a cluster that was set up by hand, manages it, and upgrades it by a minor version. */
  TAKEOVER,
  /**
   * Like {@link #TAKEOVER} with a smaller upgrade, but then the owner wants the former units again.
   */
  TAKEOVER_BACK;

  static final ClusterName CLUSTER = ClusterName.of("sim");
  static final String OLD = "3.5.33";
  static final String NEW = "3.5.34";
  static final String NEXT_MINOR = "3.6.14";

  /** The etcd of this version fails shortly after each start. */
  static final String BROKEN = "3.5.35";

  static final List<String> CATALOGUE = List.of(OLD, NEW, NEXT_MINOR, BROKEN);

  private static final Map<String, byte[]> BY_VERSION =
      CATALOGUE.stream().collect(Collectors.toMap(v -> v, Archives::release));

  /** The archives of all releases, by their SHA-256. */
  static final Map<String, byte[]> ARCHIVES =
      CATALOGUE.stream().collect(Collectors.toMap(v -> release(v).sha256(), BY_VERSION::get));

  static Release release(String version) {
    return Archives.describe(version, Objects.requireNonNull(BY_VERSION.get(version)));
  }

  /** The cluster file before the change. */
  SpecText first(RandomGenerator random) {
    int size =
        switch (this) {
          case BOOTSTRAP -> List.of(1, 3, 3, 5).get(random.nextInt(4));
          case GROW -> List.of(1, 3).get(random.nextInt(2));
          case SHRINK -> List.of(3, 5).get(random.nextInt(2));
          default -> List.of(3, 3, 3, 5).get(random.nextInt(4));
        };
    int remaining = this == SHRINK ? size - 2 : size;
    String canary =
        random.nextInt(3) == 0 ? "canary: etcd-%d, ".formatted(1 + random.nextInt(remaining)) : "";
    String members =
        IntStream.rangeClosed(1, size)
            .mapToObj("  - {name: etcd-%1$d, host: host-%1$d, address: 10.0.0.%1$d}%n"::formatted)
            .collect(Collectors.joining());
    return SpecText.of(
        """
              cluster: sim
              version: %s
              allowDowntime: %s
              allowEvenMembers: true
              etcd: {quota-backend-bytes: 2GiB}
              backup: {every: never, keep: 1}
              rollout: {%ssoak: %dms, canarySoak: 1s, onFailure: pause, memberDeadline: 60s, \
              maximumLag: 1000, snapshotAge: %s, freeDisk: 1.5}
              members:
              %s\
              """
            .formatted(
                this == DOWNGRADE ? NEXT_MINOR : OLD,
                size < 3,
                canary,
                random.nextInt(3) * 500,
                random.nextInt(4) == 0 ? "1m" : "1h",
                members));
  }

  /** The cluster file after the change. It is the same if the change is not made in the file. */
  SpecText then(SpecText first, RandomGenerator random) {
    int size = first.spec().members().size();
    return switch (this) {
      case BOOTSTRAP, SEED, RESTART, AUTHORITIES, RESTORE, RECOVER, DELETE -> first;
      case SETTING -> SpecText.of(first.text().replace("2GiB", "4GiB"));
      case DOWNGRADE -> first.withVersion(EtcdVersion.parse(OLD));
      case UPGRADE, UPGRADE_BACK, PAUSE, TAKEOVER_BACK -> first.withVersion(EtcdVersion.parse(NEW));
      case TAKEOVER ->
          SpecText.of(first.text() + "accept: [version.v2store]\n")
              .withVersion(EtcdVersion.parse(NEXT_MINOR));
      case MINOR -> first.withVersion(EtcdVersion.parse(NEXT_MINOR));
      case ROLLBACK ->
          SpecText.of(first.text().replace("onFailure: pause", "onFailure: rollback"))
              .withVersion(EtcdVersion.parse(BROKEN));
      case GROW ->
          first
              .withMember(member(size + 1), host(size + 1), address(size + 1))
              .withMember(member(size + 2), host(size + 2), address(size + 2));
      case SHRINK -> first.withoutMember(member(size)).withoutMember(member(size - 1));
      case REPLACE, REPLACE_ALIVE -> replaced(first, size, size + 1, size + 1);
      case DRAIN -> {
        int from = random.nextInt(size);
        int one = (from + 1) % size + 1;
        int other = (from + 2) % size + 1;
        yield replaced(replaced(first, one, one, size + 1), other, other, size + 2);
      }
      case MOVE, MOVE_BACK -> {
        int moved = 1 + random.nextInt(size);
        yield replaced(first, moved, moved, size + 1);
      }
    };
  }

  /**
   * True if the cluster must be in its first state again in the end, because the new version does
   * not work or because the owner changes the request.
   */
  boolean endsInFirstState() {
    return this == ROLLBACK || changesMind();
  }

  /** True if the owner wants the first state again before the change is complete. */
  boolean changesMind() {
    return this == MOVE_BACK || this == UPGRADE_BACK || this == TAKEOVER_BACK;
  }

  boolean isSetUpByHand() {
    return this == TAKEOVER || this == TAKEOVER_BACK;
  }

  /** The file that the owner applies first, and again after a change of mind. */
  String firstText(SpecText first) {
    return first.text() + (isSetUpByHand() ? "management: watch\n" : "");
  }

  /** True if the scenario itself creates the cluster. */
  boolean createsCluster() {
    return this == BOOTSTRAP || this == SEED;
  }

  /** True if the host of the last member is lost for good before the change. */
  boolean losesAHost() {
    return this == REPLACE;
  }

  /**
   * Returns the cluster file with the members on the lost hosts replaced. The new members have new
   * names and run on spare hosts.
   */
  static SpecText without(Set<HostName> gone, SpecText file) {
    SpecText result = file;
    int size = file.spec().members().size();
    int next = size;
    for (int i = 1; i <= size; i++) {
      if (gone.contains(host(i))) {
        next++;
        result = replaced(result, i, next, next);
      }
    }
    return result;
  }

  private static SpecText replaced(SpecText file, int member, int by, int host) {
    return file.withMemberReplaced(member(member), member(by), host(host), address(host));
  }

  private static MemberName member(int number) {
    return MemberName.of("etcd-" + number);
  }

  static HostName host(int number) {
    return HostName.of("host-" + number);
  }

  static String address(int number) {
    return "10.0.0." + number;
  }
}
