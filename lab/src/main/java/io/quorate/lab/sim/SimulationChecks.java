package io.quorate.lab.sim;

import io.quorate.common.model.MemberConfig;
import io.quorate.coordinator.etcd.model.ModelProcess;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks what must be true at every moment of a history. The checks run at the moment of the
 * action, and they use the real state of the simulation, not what the coordinator or an agent
 * believes.
 *
 * <ol>
 *   <li>An agent stops a voter that serves only if the other voters have quorum and keep it. The
 *       owner can accept the loss of quorum.
 *   <li>Quorate never causes two voters to be down at the same time, unless the owner has accepted
 *       the loss of quorum.
 *   <li>The last copy of a voter's data is never set aside.
 *   <li>No acknowledged write is lost, and no member runs twice with the same identity. There is
 *       never a second cluster, except for an old one that {@link ClusterReplacementChecks} allows.
 *   <li>When a new cluster replaces an old one, the rules of {@link ClusterReplacementChecks}
 *       apply.
 *   <li>While certificate authorities are replaced, all members accept each other.
 *   <li>A member that was set up by hand is not stopped because Quorate begins to watch or to
 *       manage it. Its two units never run together, and exactly one starts at boot.
 *   <li>The coordinator does not throw unexpected exceptions.
 * </ol>
 *
 * <p>If the removal of a member costs the quorum, this is only noted in the trace.
 */
final class SimulationChecks {
  private final World world;
  private final ClusterReplacementChecks succession;
  private final List<String> violations = new ArrayList<>();
  private final Map<Long, ModelProcess> stoppedByUs = new HashMap<>();
  private Optional<Long> firstCluster = Optional.empty();

  SimulationChecks(World world) {
    this.world = world;
    this.succession = new ClusterReplacementChecks(world);
  }

  /** The checks for a new cluster that replaces an old one. */
  ClusterReplacementChecks succession() {
    return succession;
  }

  List<String> violations() {
    return violations;
  }

  /** Adds a violation that another class has found. */
  void found(String sentence) {
    violated(sentence);
  }

  private void violated(String sentence) {
    world.say("VIOLATION " + sentence);
    violations.add(sentence);
  }

  private boolean formed() {
    return world
        .store()
        .clusters()
        .find(Scenario.CLUSTER)
        .map(Cluster::intent)
        .map(
            intent ->
                intent.foundation().formed() && intent.control().mode() != Intent.Mode.DELETING)
        .orElse(false);
  }

  void beforeStop(SimHost host, MemberConfig wanted, ModelProcess process) {
    world.say("%s: etcd of %s is stopped".formatted(host.name(), wanted.id().member()));
    boolean replaced = succession.hasSucceeded() && succession.isOld(process.data());
    if (!formed() || !world.etcd().votes(process) || replaced) {
      return;
    }
    boolean accepted = wanted.conduct().acceptedQuorumLoss().isPresent();
    boolean needed =
        !world.etcd().restHoldsQuorum(process) || !world.etcd().restStaysQuorum(process);
    if (!accepted && process.serving() && needed) {
      violated("stopping %s on %s loses quorum".formatted(wanted.id().member(), host.name()));
    }
    stoppedByUs.values().removeIf(p -> !world.etcd().missesVoter(p));
    stoppedByUs.values().stream()
        .filter(p -> p.memberId() != process.memberId() && !accepted)
        .findFirst()
        .ifPresent(
            p ->
                violated(
                    "%s is stopped while %x is still down by us"
                        .formatted(wanted.id().member(), p.memberId())));
    stoppedByUs.put(process.memberId(), process);
  }

  /** Revision 1 watches the cluster, and revision 2 manages it. */
  void beforeStopOfFormerUnit(SimHost host) {
    if (world
        .store()
        .clusters()
        .find(Scenario.CLUSTER)
        .filter(it -> it.intent().revision() > 2)
        .isEmpty()) {
      violated(
          "the former unit on %s is stopped, although nobody asked for a change"
              .formatted(host.name()));
    }
  }

  void beforeStart(SimHost host, SimStart start) {
    succession.beforeStart(host, start).ifPresent(this::violated);
  }

  void afterRemoval(boolean done) {
    if (done && !world.etcd().everyClusterCommits()) {
      world.say("no quorum right after a removal");
    }
  }

  void beforeSetAside(SimHost host, String data) {
    world.say("%s: data is set aside".formatted(host.name()));
    boolean lastCopy =
        world.hosts().values().stream()
            .noneMatch(other -> other != host && other.agent().holdsDataLike(data));
    boolean counts = world.etcd().isDataOfAVoter(data) && !succession.isOld(data);
    if (formed() && counts && lastCopy) {
      violated("the last copy of a voter's data is set aside on %s".formatted(host.name()));
    }
  }

  void bug(RuntimeException e) {
    StringWriter text = new StringWriter();
    e.printStackTrace(new PrintWriter(text));
    violated("a turn threw %s".formatted(text.toString().lines().limit(6).toList()));
  }

  /** Runs the checks that do not belong to a certain action. Must be called regularly. */
  void always() {
    stoppedByUs.values().removeIf(p -> !world.etcd().missesVoter(p));
    List<Long> serving = world.etcd().servingClusters();
    if (firstCluster.isEmpty() && formed() && serving.size() == 1) {
      firstCluster = Optional.of(serving.getFirst());
    }
    long present = serving.stream().filter(history -> !succession.isOld(history)).count();
    if ((formed() || succession.isUnderWay()) && (present > 1 || serving.size() - present > 1)) {
      violated("two clusters serve: %s".formatted(serving));
    }
    succession.always().ifPresent(this::violated);
    for (SimHost host : world.hosts().values()) {
      host.agent().formerUnit().flatMap(SimFormerUnit::violation).ifPresent(this::violated);
    }
    if (world.authorities().areSeveral()) {
      membersAcceptEachOther();
    }
    world.etcd().anomalies().stream()
        .filter(anomaly -> !violations.contains(anomaly))
        .findFirst()
        .ifPresent(anomaly -> violated(anomaly));
  }

  private void membersAcceptEachOther() {
    List<SimHost> serving =
        world.hosts().values().stream()
            .filter(host -> host.agent().process().filter(ModelProcess::serving).isPresent())
            .toList();
    for (SimHost one : serving) {
      for (SimHost other : serving) {
        String certificate = other.agent().certificates("peer.crt");
        if (!world.authorities().accepts(one.agent().trustedAuthorities(), certificate)) {
          violated("the member on %s rejects the one on %s".formatted(one.name(), other.name()));
        }
      }
    }
  }

  /** Runs the last checks, when the cluster has reached its final state. */
  void atTheEnd() {
    always();
    if (succession.isUnderWay()) {
      succession.atTheEnd().forEach(this::violated);
      return;
    }
    firstCluster.ifPresent(
        id -> {
          if (!world.etcd().holdsEverything(id)) {
            violated("the cluster lost writes that it had acknowledged");
          }
        });
  }
}
