package io.quorate.coordinator.plan;

import io.quorate.common.error.Problem;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Seed;
import io.quorate.coordinator.spec.ClusterSpec;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the coordinator has decided about a cluster and could not find out by looking at it. It is
 * stored before anything acts on it, so that a coordinator that was killed continues in the same
 * way.
 *
 * @param revision the number of the present cluster specification
 * @param previous the specification that was last reached completely; empty if no rollout is
 *     running
 * @param restarts how often a restart was requested, for each member. A higher number in the
 *     configuration makes the host restart the member.
 * @param certificates the same for new certificates
 * @param learnersGivenUp how many learners were removed in this rollout because they made no
 *     progress
 * @param exports the packed data of members that move
 * @param failure the step that has failed, if any
 * @param authorities the certificate authorities that the members are to use; empty for those with
 *     which the cluster has begun
 * @param formerAuthoritiesExpired true if the authorities before these have expired. Then no
 *     certificate from them is accepted any more, and all members change to the new ones at once
 */
public record Intent(
    long revision,
    Foundation foundation,
    Control control,
    Optional<ClusterSpec> previous,
    SortedMap<MemberName, Long> restarts,
    SortedMap<MemberName, Long> certificates,
    SortedMap<MemberName, Integer> learnersGivenUp,
    List<SnapshotInfo> snapshots,
    List<Exported> exports,
    Optional<Failure> failure,
    Optional<TrustedAuthorities> authorities,
    boolean formerAuthoritiesExpired,
    Optional<DatabaseWork> databaseWork,
    Optional<Isolation> isolation) {
  public Intent {
    restarts = Collections.unmodifiableSortedMap(new TreeMap<>(restarts));
    certificates = Collections.unmodifiableSortedMap(new TreeMap<>(certificates));
    learnersGivenUp = Collections.unmodifiableSortedMap(new TreeMap<>(learnersGivenUp));
    snapshots = List.copyOf(snapshots);
    exports = List.copyOf(exports);
  }

  /**
   * How the data of the cluster began.
   *
   * @param token identifies this foundation, and is the lineage of the founding members' data. A
   *     restore or a recovery has a new one.
   * @param supersedes the lineages of older data, which hosts may set aside
   * @param formed true as soon as the cluster has served. It is never founded again then.
   * @param clusterId etcd's id of the cluster; during a recovery, that of the old cluster; 0 if
   *     there is none
   * @param founders the members that start together; empty for all specified ones
   * @param committed the highest log index that a member had when a recovery was requested; 0 if it
   *     is unknown, and without a recovery
   */
  public record Foundation(
      String token,
      Seed seed,
      List<String> supersedes,
      boolean formed,
      long clusterId,
      List<MemberName> founders,
      long committed) {
    public Foundation {
      supersedes = List.copyOf(supersedes);
      founders = List.copyOf(founders);
    }

    public Foundation(
        String token,
        Seed seed,
        List<String> supersedes,
        boolean formed,
        long clusterId,
        List<MemberName> founders) {
      this(token, seed, supersedes, formed, clusterId, founders, 0);
    }
  }

  public enum Mode {
    RUNNING,
    PAUSED,
    ABORTED,
    /** All members are stopped and their data is set aside. Then the cluster is removed. */
    DELETING
  }

  /**
   * What operators have decided about the rollout.
   *
   * @param by who has decided it
   * @param limit the members that may be changed; empty for all
   * @param turningBack true if a failed rollout returns to the previous revision. Members that are
   *     down are then changed first, because the failed rollout has probably broken them.
   * @param since when the decision was made. Deadlines begin again then.
   */
  public record Control(
      Mode mode,
      String by,
      String reason,
      List<MemberName> limit,
      boolean turningBack,
      Instant since) {
    public Control {
      limit = List.copyOf(limit);
    }
  }

  public record SnapshotInfo(
      String id, Instant at, long revision, long sizeBytes, boolean verified) {}

  /**
   * The data of a stopped member, packed for a move and stored by the coordinator.
   *
   * @param at when the copy was requested. It is useless if the member has run since then.
   */
  public record Exported(
      MemberName member, String lineage, String sha256, long sizeBytes, Instant at) {}

  /** A step that has failed. This stays until an operator resumes the rollout or changes it. */
  public record Failure(Problem reason, String step, Instant at) {}

  /**
   * A member whose data differs from that of all others. It stays stopped until it is replaced.
   *
   * @param evidence how the difference was found, in a sentence
   */
  public record Isolation(MemberName member, long id, String evidence) {}
}
