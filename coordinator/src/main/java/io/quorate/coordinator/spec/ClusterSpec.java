package io.quorate.coordinator.spec;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Setting;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cluster specification: what the cluster file says, validated and with every default filled
 * in. The members have the order of the file.
 *
 * <p>{@code management} is empty for a cluster that Quorate manages, and {@code http} for one that
 * uses only https. Without {@code maintenance}, Quorate maintains the databases only on command.
 *
 * <p>The coordinator stores it as JSON. A renamed component could not be read any more.
 */
public record ClusterSpec(
    ClusterName cluster,
    EtcdVersion version,
    List<Member> members,
    Layout layout,
    SortedMap<String, Setting> settings,
    Certificates certificates,
    Rollout rollout,
    Backup backup,
    Policies policies,
    Optional<Management> management,
    Optional<Http> http,
    Optional<Maintenance> maintenance) {
  public ClusterSpec {
    members = List.copyOf(members);
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  public Optional<Member> member(MemberName name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  public ClusterSpec withVersion(EtcdVersion other) {
    return new ClusterSpec(
        cluster,
        other,
        members,
        layout,
        settings,
        certificates,
        rollout,
        backup,
        policies,
        management,
        http,
        maintenance);
  }

  public ClusterSpec withMembers(List<Member> others) {
    return new ClusterSpec(
        cluster,
        version,
        others,
        layout,
        settings,
        certificates,
        rollout,
        backup,
        policies,
        management,
        http,
        maintenance);
  }

  /** True if Quorate must not change anything on the hosts of this cluster. */
  public boolean isWatched() {
    return management.isPresent();
  }

  /** What Quorate does with a cluster that was set up without it. */
  public enum Management {
    /** Shows its status, saves snapshots, and changes nothing. */
    WATCH
  }

  /** The ports are those of the cluster, unless the file gives the member its own. */
  public record Member(
      MemberName name, HostName host, String address, int clientPort, int peerPort) {}

  /**
   * The same directories on every host. By default they contain the cluster's name, so that a host
   * can have members of several clusters.
   *
   * @param unit settings of the systemd unit
   */
  public record Layout(String dataDirectory, String walDirectory, SortedMap<String, String> unit) {
    public Layout {
      unit = Collections.unmodifiableSortedMap(new TreeMap<>(unit));
    }
  }

  public record Certificates(String keyAlgorithm, Duration validity, List<String> names) {
    public static final Duration LONGEST = Duration.ofDays(3650);

    public Certificates {
      names = List.copyOf(names);
    }
  }

  public enum OnFailure {
    PAUSE,
    ROLLBACK
  }

  /**
   * How careful a rollout is.
   *
   * @param soak how long a changed member must stay healthy before the next member is changed
   * @param canary the member that is changed first
   * @param canarySoak the soak time of the canary
   * @param memberDeadline after this time, a changed member that is not healthy has failed
   * @param progressDeadline after this time without a new step, the rollout has failed
   */
  public record Rollout(
      Duration soak,
      Optional<MemberName> canary,
      Duration canarySoak,
      OnFailure onFailure,
      Duration memberDeadline,
      Duration progressDeadline,
      Membership membership,
      Gates gates) {}

  /**
   * @param learnerDeadline after this time without progress, a learner is removed
   * @param deadAfter after this time without an answer, a member counts as dead and can be replaced
   */
  public record Membership(Duration learnerDeadline, Duration deadAfter) {}

  /** The limits of the gates. A step waits while a value is beyond its limit. */
  public record Gates(
      long maximumLag, Duration maximumFsyncP99, Duration snapshotAge, double freeDiskRatio) {}

  public record Backup(Optional<Duration> every, int keep, Optional<Duration> keepFor) {}

  /**
   * What Quorate does with the databases without a command.
   *
   * @param window when members are defragmented; empty for never
   * @param freePercent a member is defragmented if this share of its database is free
   * @param freeBytes and also this much
   * @param compareEvery how often the data of the members is compared; empty for never
   */
  public record Maintenance(
      Optional<MaintenanceWindow> window,
      int freePercent,
      long freeBytes,
      boolean repairFullDatabase,
      Optional<Duration> compareEvery) {
    public static final Maintenance ON_COMMAND =
        new Maintenance(Optional.empty(), 45, 100L << 20, false, Optional.empty());

    public boolean isFragmented(long bytes, long inUseBytes) {
      long free = bytes - inUseBytes;
      return free >= freeBytes && 100.0 * free >= (double) freePercent * bytes;
    }
  }

  /**
   * What the owner allows or prefers.
   *
   * @param accepted names of hazards, or codes of refusals, that the owner accepts
   */
  public record Policies(
      boolean allowDowntime,
      boolean allowEvenMembers,
      boolean repairFailedMembersFirst,
      MemberConfig.Drift drift,
      MemberConfig.AfterPowerLoss afterPowerLoss,
      List<HostName> spares,
      Optional<Duration> replaceAfter,
      Set<String> accepted) {
    public Policies {
      spares = List.copyOf(spares);
      accepted = Set.copyOf(accepted);
    }
  }
}
