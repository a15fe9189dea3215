package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostName;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.wire.WireMapper;
import io.quorate.common.wire.v1.Hello;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.HostConfigs;
import io.quorate.coordinator.store.Store;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;

/**
 * Checks, when a host connects, whether the store still knows the configuration that the host was
 * last sent.
 *
 * <ol>
 *   <li>Normally the store knows it. Then the configuration that the host shows is not even read.
 *       But if the host has a newer generation than the store, it is refused (Q2001): the store is
 *       outdated, and so is everything that the coordinator would send.
 *   <li>After {@code quorate-coordinator restored} the store does not know it. Then the host shows
 *       its configuration, and the store adopts it if this coordinator has signed it for this host,
 *       or if it is exactly the stored one. Anything else is refused (Q1215) before it is parsed.
 *   <li>Until then the coordinator sends nothing to the host, so its etcd continues unchanged.
 * </ol>
 *
 * <p>A signature proves that the host was sent the configuration once, not that it is the newest
 * one. Therefore two hosts may show the same member. Then the planner changes nothing in this
 * cluster ({@link io.quorate.coordinator.plan.ConflictingClaims}).
 */
final class HostConfigExchange {
  private final Store store;
  private final Authorities authorities;
  private final SessionRecorder notes;
  private final long epoch;
  private final InstantSource clock;

  HostConfigExchange(
      Store store,
      Authorities authorities,
      SessionRecorder notes,
      long epoch,
      InstantSource clock) {
    this.store = store;
    this.authorities = authorities;
    this.notes = notes;
    this.epoch = epoch;
    this.clock = clock;
  }

  /** Throws an exception if the host is refused. */
  void greet(HostName host, Hello hello) {
    HostConfigs documents = store.hostConfigs();
    if (!documents.known(host)) {
      learn(host, hello);
      return;
    }
    long held = documents.current(host, epoch).generation();
    if (hello.getGeneration() > held) {
      throw Problem.of(
              Code.Q2001,
              "%s has the configuration with generation %d, but this coordinator only knows generation %d: its data is older"
                  .formatted(host, hello.getGeneration(), held))
          .withRemedy("if the data was restored from a backup: quorate-coordinator restored")
          .asException();
    }
  }

  /** Adopts the configuration that the host shows. */
  private void learn(HostName host, Hello hello) {
    HostConfig inForce =
        hello.hasDesired() || hello.getGeneration() > 0
            ? WireMapper.verified(
                    hello.getDesired(),
                    (bytes, signature) ->
                        authorities.signedConfiguration(host, bytes, signature)
                            || isStored(host, hello.getEpoch(), bytes))
                .orElseThrow(() -> refused(host).asException())
            : HostConfig.empty(epoch);
    notes.audited(
        "coordinator",
        "document adopted",
        host.value(),
        "document %d, which the host has in force, with %d members"
            .formatted(inForce.generation(), inForce.members().size()));
    store.hostConfigs().adopt(host, inForce, clock.instant());
    inForce.members().stream()
        .map(member -> member.id().cluster())
        .filter(cluster -> store.clusters().find(cluster).isEmpty())
        .forEach(
            cluster ->
                notes.event(
                    ActivityLog.Severity.WARNING,
                    Optional.of(Code.Q1303),
                    host.value(),
                    "carries a member of %s, which was made after the backup: it goes on as it is, without this coordinator"
                        .formatted(cluster)));
  }

  /** A host that was away may have a signature of an authority that was removed in the meantime. */
  private boolean isStored(HostName host, long hostsEpoch, byte[] configuration) {
    return Arrays.equals(
        configuration, WireMapper.encode(store.hostConfigs().current(host, hostsEpoch)));
  }

  private Problem refused(HostName host) {
    Problem problem =
        Problem.of(
                Code.Q1215,
                "%s has a configuration that this coordinator has not signed".formatted(host))
            .withState("the coordinator sends nothing to the host, and its etcd continues to run")
            .withRemedy("quorate explain Q1215");
    notes.refused(host.value(), "configuration", host.value(), problem);
    return problem;
  }

  /**
   * Returns the signed configuration for the host, or nothing while the store does not know what
   * the host was last sent.
   */
  Optional<SignedHostConfig> current(HostName host) {
    if (!store.hostConfigs().known(host)) {
      return Optional.empty();
    }
    HostConfig config = store.hostConfigs().current(host, epoch);
    byte[] bytes = WireMapper.encode(config);
    return Optional.of(
        new SignedHostConfig(config, bytes, authorities.signConfiguration(host, bytes)));
  }
}
