package io.quorate.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig.Trust;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.SecretFiles;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.apiv1.Requests.ReplaceAuthorities;
import io.quorate.coordinator.apiv1.Requests.ReplaceAuthorities.Phase;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.ActivityLog.RolloutState;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Garbage;
import io.quorate.coordinator.store.MemoryStore;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How operators continue after a rollout was paused or aborted. */
class StoppedRolloutTest {
  private static final Caller ANN = new Caller("ann", Role.OPERATOR);
  private static final Caller BOB = new Caller("bob", Role.OPERATOR);
  private static final String PROD = Garbage.PROD.value();

  @TempDir private Path temporary;
  private final MemoryStore store = new MemoryStore();
  private Parts parts;
  private Parts.Built built;

  @BeforeEach
  void start() throws IOException {
    Garbage.fill(store);
    Parts.endRollout(store, RolloutState.ABORTED);
    parts = new Parts(temporary.resolve("pki"));
    built = parts.build(store, temporary.resolve("data"));
  }

  @AfterEach
  void stop() {
    built.close();
    parts.close();
  }

  private Cluster cluster() {
    return store.clusters().find(Garbage.PROD).orElseThrow();
  }

  private Intent.Mode mode() {
    return cluster().intent().control().mode();
  }

  private void abortedRestart() {
    var unused = built.members().restart(PROD, List.of(), ANN);
    var view = built.rollouts().abort(PROD, "", false, ANN);
    assertEquals(Intent.Mode.ABORTED, mode(), view::toString);
  }

  private Requests.Apply sameFile() {
    return new Requests.Apply(
        cluster().text(), Optional.empty(), Optional.empty(), List.of(), List.of());
  }

  @Test
  void anAbortedRestartCanBeResumed() {
    abortedRestart();
    var unused = built.rollouts().resume(PROD, "", ANN);
    assertEquals(Intent.Mode.RUNNING, mode());
  }

  @Test
  void applyingTheSameFileContinuesAnAbortedRestart() {
    abortedRestart();
    assertTrue(built.fleet().apply(sameFile(), ANN).changed());
    assertEquals(Intent.Mode.RUNNING, mode());
  }

  @Test
  void thePlanForAnUnchangedFileEndsThePauseAfterARestore() {
    Requests.Spec file = new Requests.Spec(cluster().text(), Optional.empty(), List.of());
    assertEquals(List.of(), built.fleet().plan(file, ANN).changes());
    new RestoredDataDirectory(
            store, temporary, Instant.now(), new PrintStream(OutputStream.nullOutputStream()))
        .mark(new RestoredDataDirectory.Choices(Set.of(), Set.of()));
    assertEquals(1, built.fleet().plan(file, ANN).changes().size());
  }

  /** The coordinator was killed between its two writes. */
  @Test
  void aFirstRevisionWithoutARecordedRolloutCanBePaused() {
    String file =
        "{cluster: fresh, version: 3.5.30, members: [{name: a, host: node-9, address: 10.0.0.9}]}";
    Instant now = Instant.now();
    store
        .clusters()
        .create(
            new Cluster(
                ClusterName.of("fresh"),
                file,
                SpecFile.require(file, "fresh.yaml"),
                Intents.declared("fresh-1", "ann", now),
                0,
                false,
                now,
                "ann"));
    assertEquals("fresh", built.rollouts().pause("fresh", "", ANN).cluster());
  }

  @Test
  void anotherRestartIsPossibleAfterAnAbortedOne() {
    abortedRestart();
    var unused = built.members().restart(PROD, List.of(), BOB);
    assertEquals(Intent.Mode.RUNNING, mode());
  }

  @Test
  void nobodyEndsThePauseOfAnotherByAccident() {
    var unused = built.members().restart(PROD, List.of(), ANN);
    var view = built.rollouts().pause(PROD, "disk change on node-3", ANN);
    assertEquals(Intent.Mode.PAUSED, mode(), view::toString);
    for (Runnable change :
        List.<Runnable>of(
            () -> built.fleet().apply(sameFile(), BOB),
            () -> built.members().restart(PROD, List.of(), BOB))) {
      Problem problem = assertThrows(QuorateException.class, change::run).problem();
      assertEquals(Code.Q1307, problem.code());
      assertTrue(problem.sentence().contains("ann"), problem::sentence);
      assertTrue(problem.sentence().contains("disk change on node-3"), problem::sentence);
    }
    assertEquals(Intent.Mode.PAUSED, mode());
    assertTrue(built.fleet().apply(sameFile(), ANN).changed());
  }

  @Test
  void aRestartDoesNotFinishAnAbortedChangeOfTheFile() {
    store.clusters().update(Garbage.PROD, c -> c.withApplied(0));
    var view = built.rollouts().abort(PROD, "", false, ANN);
    assertEquals(Intent.Mode.ABORTED, mode(), view::toString);
    Problem problem =
        assertThrows(QuorateException.class, () -> built.members().restart(PROD, List.of(), ANN))
            .problem();
    assertEquals(Code.Q1307, problem.code());
  }

  private Changed recoverCertificates() {
    return built
        .members()
        .replaceAuthorities(PROD, new ReplaceAuthorities(Phase.RECOVER, true, true), BOB);
  }

  /** Creates all authorities that the members of {@link Garbage} use. */
  private void createAuthorities(Instant from) throws IOException {
    Path directory = temporary.resolve("pki/clusters").resolve(PROD);
    SecretFiles.makeDirectory(directory);
    for (String file : List.of("peer-ca", "client-ca", "peer-ca-2", "client-ca-2")) {
      Authority authority =
          Authority.create(file, KeyAlgorithm.ECDSA_P256, Duration.ofDays(1), from);
      SecretFiles.write(directory.resolve(file + ".pem"), authority.toPem());
    }
  }

  @Test
  void validAuthoritiesAreNotReplacedAtOnce() throws IOException {
    createAuthorities(Instant.now());
    Problem problem = assertThrows(QuorateException.class, this::recoverCertificates).problem();
    assertEquals(Code.Q1322, problem.code());
    assertFalse(cluster().intent().formerAuthoritiesExpired());
  }

  /** The present rollout may wait for a quorum that only new certificates can bring back. */
  @Test
  void expiredAuthoritiesAreReplacedAlsoDuringARollout() throws IOException {
    createAuthorities(Instant.now().minus(Duration.ofDays(2)));
    var unused = built.members().restart(PROD, List.of(), ANN);
    var view = built.rollouts().pause(PROD, "nothing happens", ANN);
    assertTrue(recoverCertificates().changed(), view::toString);
    assertEquals(Intent.Mode.RUNNING, mode());
    assertTrue(cluster().intent().formerAuthoritiesExpired());
    Trust third = new Trust(3, 3, 3);
    assertEquals(
        Optional.of(new TrustedAuthorities(third, third)), cluster().intent().authorities());
    assertEquals(third, store.authoritiesForClients(Garbage.PROD));
  }
}
