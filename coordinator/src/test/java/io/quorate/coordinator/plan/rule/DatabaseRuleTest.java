package io.quorate.coordinator.plan.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.DatabaseWork;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.plan.Planner;
import io.quorate.coordinator.plan.Preview;
import io.quorate.coordinator.plan.Scenes;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.SnapshotSource;
import io.quorate.coordinator.plan.Step;
import io.quorate.coordinator.plan.Survivors;
import io.quorate.coordinator.spec.ClusterSpec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader is etcd-1. */
class DatabaseRuleTest {
  private static final long GIB = 1L << 30;
  private static final ClusterSpec THREE = Scenes.spec("3.5.30", 1, 2, 3);
  private static final List<MemberName> ALL =
      THREE.members().stream().map(ClusterSpec.Member::name).toList();
  private static final DatabaseWork REPAIR = DatabaseWork.clearing(List.of("NOSPACE"), ALL);

  private static ClusterView with(DatabaseWork work, ClusterView view) {
    return Scenes.with(view, Intents.withDatabaseWork(view.intent(), Optional.of(work)));
  }

  private static ClusterView defragmenting(ClusterSpec spec) {
    return with(
        DatabaseWork.defragmentation(
            spec.members().stream().map(ClusterSpec.Member::name).toList()),
        Scenes.running(spec));
  }

  /** All members report the alarm, and have databases of 8 GiB. */
  private static ClusterView alarmed(String kind, ClusterView view) {
    EtcdView was = view.etcd();
    List<EtcdView.Endpoint> endpoints =
        was.endpoints().stream()
            .map(
                it -> {
                  EtcdView.Status s = it.status().orElseThrow();
                  EtcdView.Status full =
                      new EtcdView.Status(
                          s.memberId(),
                          s.versions(),
                          s.leaderId(),
                          false,
                          s.raft(),
                          new EtcdView.Database(8 * GIB, 8 * GIB, 0),
                          List.of("memberID:1 alarm:" + kind),
                          "");
                  return new EtcdView.Endpoint(it.member(), Optional.of(full), true, it.since());
                })
            .toList();
    return Scenes.etcd(
        view,
        new EtcdView(
            was.asked(),
            was.members(),
            endpoints,
            List.of(new EtcdView.Alarm(1, kind)),
            was.downgrade()));
  }

  private static ClusterView isolating(String member, ClusterView view) {
    Intent.Isolation isolation =
        new Intent.Isolation(Scenes.name(member), Scenes.id(view, member), "other hash");
    return Scenes.with(view, Intents.withIsolation(view.intent(), Optional.of(isolation)));
  }

  private static ClusterView unanswered(String member, ClusterView view) {
    return Scenes.with(
        view, Intents.begun(view.intent(), new Step.Defragment(Scenes.name(member))));
  }

  @Test
  void aFullDatabaseIsRepairedWithTheLeaderLast() {
    Preview preview = Preview.of(THREE, with(REPAIR, alarmed("NOSPACE", Scenes.running(THREE))));

    assertEquals(
        List.of(
            "compact the whole history",
            "defragment etcd-2",
            "defragment etcd-3",
            "move leadership from etcd-1 to etcd-2",
            "defragment etcd-1",
            "clear the alarm NOSPACE"),
        Scenes.words(preview));
    assertEquals(new Decision.Done(), preview.end());
  }

  @Test
  void theAlarmStaysIfTheDatabaseIsStillFull() {
    DatabaseWork last = new DatabaseWork(Optional.empty(), List.of(), 0, List.of("NOSPACE"));

    assertEquals(
        List.of(Code.Q2104),
        Scenes.codes(Planner.next(THREE, with(last, alarmed("NOSPACE", Scenes.running(THREE))))));
  }

  @Test
  void afterAFailedRepairTheMembersAreNotShownAsHealthy() {
    ClusterView view = with(REPAIR, alarmed("NOSPACE", Scenes.running(THREE)));
    Intent.Failure failure = new Intent.Failure(Problem.of(Code.Q2104, "full"), "", Scenes.NOW);

    assertFalse(
        new Situation(
                THREE, Scenes.with(view, Intents.withFailure(view.intent(), Optional.of(failure))))
            .healthy(ALL.getFirst()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void nothingIsDefragmentedWhileAMemberIsSilent(int silent) {
    assertEquals(
        List.of(), Scenes.words(Preview.of(THREE, Scenes.silent(defragmenting(THREE), silent))));
  }

  @Test
  void aMemberThatMayStillBeWorkingIsAskedAgainBeforeAnyOther() {
    ClusterView view = unanswered("etcd-3", defragmenting(THREE));
    assertEquals("defragment etcd-3", Scenes.word(Planner.next(THREE, view)));

    ClusterView twice = unanswered("etcd-3", view);
    assertEquals(List.of(Code.Q3304), Scenes.codes(Planner.next(THREE, twice)));

    ClusterView resumed =
        Scenes.with(twice, Intents.resumed(twice.intent(), twice.intent().control()));
    assertEquals("defragment etcd-3", Scenes.word(Planner.next(THREE, resumed)));
  }

  @Test
  void aSingleMemberIsDefragmentedOnlyIfItAcceptsNoWritesAnyway() {
    ClusterSpec one = Scenes.spec("3.5.30", 1);

    assertEquals(List.of(Code.Q3103), Scenes.codes(Planner.next(one, defragmenting(one))));
    assertEquals(
        "defragment etcd-1",
        Scenes.word(Planner.next(one, alarmed("NOSPACE", defragmenting(one)))));
  }

  @Test
  void aCorruptClusterIsNotDefragmented() {
    assertEquals(
        List.of(), Scenes.words(Preview.of(THREE, alarmed("CORRUPT", defragmenting(THREE)))));
  }

  @Test
  void aLeaderWithWrongDataIsStoppedBeforeTheAlarmIsCleared() {
    ClusterView view =
        with(
            DatabaseWork.clearing(List.of("CORRUPT"), ALL),
            isolating("etcd-1", alarmed("CORRUPT", Scenes.running(THREE))));

    Preview preview = Preview.of(THREE, view);

    assertEquals(
        List.of("move leadership from etcd-1 to etcd-2", "stop etcd-1", "clear the alarm CORRUPT"),
        Scenes.words(preview));
    assertEquals(List.of(Code.Q2111), Scenes.codes(preview.end()));
  }

  @Test
  void isolationNeverCostsTheQuorum() {
    assertEquals(
        List.of(),
        Scenes.words(
            Preview.of(THREE, Scenes.silent(isolating("etcd-2", Scenes.running(THREE)), 3))));
  }

  @Test
  void anIsolatedMemberStaysStoppedUntilItIsReplaced() {
    ClusterView isolating = isolating("etcd-2", Scenes.running(THREE));
    ClusterView stopped =
        Scenes.revised(Scenes.silent(Scenes.after(1, THREE, isolating), 2), THREE);

    Preview other = Preview.of(Scenes.spec("3.5.16", 1, 2, 3), stopped);
    assertEquals(List.of(), other.steps());
    assertEquals(List.of(Code.Q2111), Scenes.codes(other.end()));

    Preview replacement = Preview.of(Scenes.spec("3.5.30", 1, 3, 4), stopped);
    assertEquals(new Decision.Done(), replacement.end());
    assertFalse(Scenes.words(replacement).contains("start etcd-2"));
  }

  @Test
  void nothingIsCopiedFromAWrongMemberThatStillRuns() {
    ClusterView view = isolating("etcd-1", Scenes.running(THREE));
    Situation follower = new Situation(THREE, isolating("etcd-2", Scenes.running(THREE)));

    assertEquals(
        List.of("move leadership from etcd-1 to etcd-2", "stop etcd-1"),
        Scenes.words(Preview.of(Scenes.spec("3.5.30", 2, 3, 4), view)).subList(0, 2));
    assertEquals(ALL.getLast(), SnapshotSource.of(follower).orElseThrow().name());
    assertEquals(2, Survivors.ranked(follower).size());
  }

  @Test
  void aNewRequestBeginsWithTheMemberThatMayStillBeWorking() {
    ClusterView earlier = unanswered("etcd-3", defragmenting(THREE));

    Preview preview =
        Preview.of(THREE, with(REPAIR.replacing(earlier.intent().databaseWork()), earlier));

    assertEquals(
        List.of("compact the whole history", "defragment etcd-3"),
        Scenes.words(preview).subList(0, 2));
  }

  @Test
  void aRepairDoesNotWaitForAMemberThatIsNotInTheCluster() {
    DatabaseWork work =
        DatabaseWork.clearing(
            List.of("NOSPACE"),
            List.of(Scenes.name("etcd-4"), ALL.getFirst(), ALL.get(1), ALL.getLast()));
    ClusterView view = with(work, alarmed("NOSPACE", Scenes.running(THREE)));

    Preview preview = Preview.of(THREE, view);

    assertEquals(new Decision.Done(), preview.end());
    assertEquals(Optional.empty(), Scenes.walked(view, preview.steps()).intent().databaseWork());
  }
}
