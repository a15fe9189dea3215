package io.quorate.coordinator.plan.gate;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Explanation;
import io.quorate.coordinator.plan.Gate;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.spec.ClusterSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

@Explanation(
    does =
        """
        Holds a step that stops a member while the disk of any member is slower than
        `maximumFsyncP99`, or has less free space than the size of the database times
        `freeDisk`. A member may be removed in any case. A defragmentation only needs space for a copy
        of the data in use, on the disk of its own member.
        """,
    why =
        """
        The other members carry the load in the meantime. If one of them has no space left, it is
        the next to fail.
        """)
public final class DiskGate implements Gate {
  /** The percentile of fewer measurements says nothing about the disk. */
  private static final int MINIMUM_SAMPLES = 5;

  @Override
  public Optional<Problem> hold(Step step, Situation situation) {
    if (step instanceof Step.Defragment(MemberName member)) {
      long inUse = situation.database(member).map(EtcdView.Database::inUseBytes).orElse(0L);
      return full(member, inUse + inUse / 10, situation);
    }
    List<MemberName> stopped = situation.stoppedBy(step);
    if (!situation.mustServe() || step instanceof Step.RemoveMember || stopped.isEmpty()) {
      return Optional.empty();
    }
    return situation.wanted().members().stream()
        .flatMap(m -> situation.seen().host(m.host()).stream())
        .flatMap(h -> slow(h, situation).stream())
        .findFirst()
        .or(
            () ->
                Stream.concat(
                        stopped.stream(),
                        situation.wanted().members().stream().map(ClusterSpec.Member::name))
                    .flatMap(n -> full(n, reserve(n, situation), situation).stream())
                    .findFirst());
  }

  private static Optional<Problem> slow(ClusterView.HostView host, Situation situation) {
    return slowDisk(host, situation.wanted()).map(sentence -> Problem.of(Code.Q3012, sentence));
  }

  /**
   * Says in a sentence which WAL disk of the host is slower than the cluster file allows.
   *
   * <p>Each write waits until a majority of the disks has stored it. If the leader's disk is slow,
   * it also misses its heartbeats and loses the leadership again and again.
   */
  public static Optional<String> slowDisk(ClusterView.HostView host, ClusterSpec wanted) {
    long maximumMicros = wanted.rollout().gates().maximumFsyncP99().toNanos() / 1000;
    return host.disks().stream()
        .filter(d -> d.cluster().equals(wanted.cluster()))
        .filter(
            d -> d.fsync().samples() >= MINIMUM_SAMPLES && d.fsync().p99Micros() > maximumMicros)
        .findFirst()
        .map(
            d ->
                "the disk of %s on %s needs %d ms to sync (p99 of the last minute); %d ms are allowed"
                    .formatted(
                        d.path(), host.name(), d.fsync().p99Micros() / 1000, maximumMicros / 1000));
  }

  private static long reserve(MemberName name, Situation situation) {
    long database = situation.database(name).map(EtcdView.Database::bytes).orElse(0L);
    return (long) (database * situation.wanted().rollout().gates().freeDiskRatio());
  }

  /** The space in which agents pack data does not count: etcd does not write there. */
  private static Optional<Problem> full(MemberName name, long needed, Situation situation) {
    return situation
        .wanted()
        .member(name)
        .flatMap(m -> situation.seen().host(m.host()))
        .flatMap(
            h ->
                h.disks().stream()
                    .filter(d -> d.cluster().equals(situation.wanted().cluster()))
                    .filter(d -> d.measured() && !d.purpose().equals(HostReport.Disk.SCRATCH))
                    .filter(d -> d.space().freeBytes() < needed)
                    .findFirst()
                    .map(
                        d ->
                            Problem.of(
                                Code.Q2014,
                                "%d MiB are free under %s on %s, and %d MiB are needed"
                                    .formatted(
                                        d.space().freeBytes() >> 20,
                                        d.path(),
                                        h.name(),
                                        needed >> 20))));
  }
}
