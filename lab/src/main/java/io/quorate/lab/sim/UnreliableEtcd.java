package io.quorate.lab.sim;

import io.quorate.common.model.MemberName;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdAdmin;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.etcd.EtcdResult.Nothing;
import io.quorate.coordinator.etcd.EtcdResult.Unknown;
import io.quorate.coordinator.plan.EtcdView;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Adds the problems of a real network to the model of etcd. Calls take time, in which everything
 * else continues. The answer to a change can be lost, whether etcd has made the change or not. The
 * leader can change between a question and the change that depends on the answer.
 */
final class UnreliableEtcd implements EtcdAdmin {
  private final EtcdAdmin etcd;
  private final World world;

  UnreliableEtcd(EtcdAdmin etcd, World world) {
    this.etcd = etcd;
    this.world = world;
  }

  @Override
  public EtcdView observe(EtcdAccess access, Instant now) {
    EtcdView view = etcd.observe(access, now);
    world.takeTime(Duration.ofMillis(1 + world.random().nextInt(5)));
    if (world.plant() == PlantedBug.RECOVERS_REGARDLESS && world.recovers()) {
      return FalsifiedViews.lost(view);
    }
    return world.plant().blindToMembers() ? FalsifiedViews.well(view, now) : view;
  }

  /**
   * The coordinator may freeze just before it sends the call. It wakes up long after another one
   * has taken over.
   */
  private <T> EtcdResult<T> ofMembership(Supplier<EtcdResult<T>> call) {
    if (!world.happens(15 * world.weather().coordinatorCrash())) {
      return shaken(call);
    }
    world.say("the coordinator freezes with a prepared call");
    world
        .time()
        .after(
            Duration.ofMillis(world.random().nextInt(2000 << world.random().nextInt(7))),
            () -> {
              boolean hadQuorum = world.etcd().everyClusterCommits();
              world.say("the call of the frozen coordinator arrives: " + call.get());
              if (hadQuorum && !world.etcd().everyClusterCommits()) {
                world.checks().found("the call of a frozen coordinator costs the quorum");
              }
            });
    throw new CrashInjector.Killed();
  }

  private <T> EtcdResult<T> shaken(Supplier<EtcdResult<T>> call) {
    world.takeTime(Duration.ofMillis(1 + world.random().nextInt(20)));
    if (world.happens(world.weather().lostAnswer() / 3)) {
      world.etcd().disturbLeaders();
    }
    if (world.happens(world.weather().lostAnswer() / 2)) {
      return new Unknown<>("lost on the way there");
    }
    EtcdResult<T> result = call.get();
    world.takeTime(Duration.ofMillis(1 + world.random().nextInt(20)));
    return world.happens(world.weather().lostAnswer() / 2)
        ? new Unknown<>("lost on the way back")
        : result;
  }

  @Override
  public EtcdResult<Long> addLearner(EtcdAccess access, String peerUrl) {
    return ofMembership(() -> etcd.addLearner(access, peerUrl));
  }

  @Override
  public EtcdResult<Nothing> promote(EtcdAccess access, long id) {
    return ofMembership(() -> etcd.promote(access, id));
  }

  @Override
  public EtcdResult<Nothing> removeMember(EtcdAccess access, long id) {
    return ofMembership(
        () -> {
          EtcdResult<Nothing> result = etcd.removeMember(access, id);
          world.checks().afterRemoval(result.ok());
          return result;
        });
  }

  @Override
  public EtcdResult<Nothing> updatePeerUrl(EtcdAccess access, long id, String peerUrl) {
    return ofMembership(() -> etcd.updatePeerUrl(access, id, peerUrl));
  }

  @Override
  public EtcdResult<Nothing> moveLeader(EtcdAccess access, long toId) {
    return shaken(() -> etcd.moveLeader(access, toId));
  }

  @Override
  public EtcdResult<Nothing> compact(EtcdAccess access, long keptRevisions) {
    return shaken(() -> etcd.compact(access, keptRevisions));
  }

  @Override
  public EtcdResult<Nothing> defragment(EtcdAccess access, MemberName member) {
    return shaken(() -> etcd.defragment(access, member));
  }

  @Override
  public EtcdResult<Nothing> disarm(EtcdAccess access, EtcdView.Alarm alarm) {
    return shaken(() -> etcd.disarm(access, alarm));
  }

  @Override
  public EtcdResult<String> validateDowngrade(EtcdAccess access, String minor) {
    return shaken(() -> etcd.validateDowngrade(access, minor));
  }

  @Override
  public EtcdResult<String> enableDowngrade(EtcdAccess access, String minor) {
    return shaken(() -> etcd.enableDowngrade(access, minor));
  }

  @Override
  public EtcdResult<String> cancelDowngrade(EtcdAccess access) {
    return shaken(() -> etcd.cancelDowngrade(access));
  }

  @Override
  public void close() {
    etcd.close();
  }
}
