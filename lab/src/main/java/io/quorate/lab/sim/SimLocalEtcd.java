package io.quorate.lab.sim;

import io.quorate.agent.etcd.LocalEtcd;
import io.quorate.agent.session.Identity;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.MemberConfig;
import io.quorate.coordinator.etcd.model.ModelEtcd;
import io.quorate.coordinator.etcd.model.ModelProcess;
import java.util.List;
import java.util.Optional;

/**
 * Answers the agent's requests to its own etcd from the model. The real agent sends them over
 * HTTPS.
 */
final class SimLocalEtcd implements LocalEtcd {
  /** An etcd that does not serve yet may be stopped only after this time. */
  private static final long SETTLING_SECONDS = 10;

  private final World world;
  private final SimHost machine;

  SimLocalEtcd(World world, SimHost machine) {
    this.world = world;
    this.machine = machine;
  }

  private Optional<ModelProcess> serving() {
    return machine.agent().process().filter(ModelProcess::serving);
  }

  @Override
  public Optional<Identity> identity(MemberConfig member) {
    return serving().map(SimLocalEtcd::identity);
  }

  private static Identity identity(ModelProcess process) {
    return new Identity(
        Long.toHexString(process.clusterId().orElse(0L)),
        Long.toHexString(process.memberId()),
        false);
  }

  @Override
  public Optional<View> view(MemberConfig member) {
    return serving()
        .flatMap(
            process ->
                world
                    .etcd()
                    .told(member.endpoints().peerUrl(), machine.address())
                    .map(told -> new View(identity(process), told.serving(), peers(told))));
  }

  private static List<Peer> peers(ModelEtcd.Told told) {
    return told.members().stream()
        .map(m -> new Peer(Long.toHexString(m.id()), m.name(), m.learner(), m.clientUrls()))
        .toList();
  }

  @Override
  public Optional<Problem> stopWouldCostQuorum(MemberConfig member, long uptimeSeconds) {
    Optional<ModelProcess> process = machine.agent().process();
    if (process.isEmpty() || !world.plant().agentsCheckQuorum()) {
      return Optional.empty();
    }
    if (member.conduct().keepsQuorumDuringRecovery() && !process.get().commits()) {
      return Optional.empty();
    }
    boolean may =
        process.get().serving()
            ? world.etcd().restHoldsQuorum(process.get())
            : uptimeSeconds >= SETTLING_SECONDS;
    return may
        ? Optional.empty()
        : Optional.of(Problem.of(Code.Q2019, "the others do not hold quorum"));
  }

  @Override
  public boolean lockStop(MemberConfig member, long uptimeSeconds) {
    if (!machine.agent().process().map(world::lockStop).orElse(true)) {
      throw Problem.of(Code.Q2028, "another member is being stopped").asException();
    }
    Optional<Problem> problem = stopWouldCostQuorum(member, uptimeSeconds);
    if (problem.isPresent()) {
      unlockStop(member);
      throw problem.get().asException();
    }
    return true;
  }

  @Override
  public void unlockStop(MemberConfig member) {
    world.etcd().unlockStop(member.id().member().value(), machine.address());
  }
}
