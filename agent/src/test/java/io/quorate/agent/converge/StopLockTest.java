package io.quorate.agent.converge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.agent.etcd.EtcdGatewayClient;
import io.quorate.agent.etcd.MemberHttpsClient;
import io.quorate.agent.etcd.RealReleases;
import io.quorate.agent.etcd.TestMembers;
import io.quorate.agent.etcd.TestSigner;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Release;
import io.quorate.common.model.Setting;
import io.quorate.common.testing.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lock for stops on three real members: who has it, who gets it, and who does without. */
@Isolated("the tests depend on locks that end after two seconds")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StopLockTest {
  private static final String KEY = "/quorate/stop-lock";

  private ThreeMembers cluster;

  @BeforeAll
  void begin(@TempDir Path root) throws IOException {
    cluster = new ThreeMembers(root, "3.5.30", 2L << 20);
  }

  @AfterAll
  void end() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Returns the lease. */
  private String lock(String holder) throws IOException {
    // "lease 694d9a2b3c4d5e6f granted with TTL(600s)"
    String granted = cluster.etcdctl(0, "lease", "grant", "600");
    String lease = granted.substring(6, granted.indexOf(' ', 6));
    var unused = cluster.etcdctl(0, "put", "--lease=" + lease, KEY, holder);
    return lease;
  }

  private void lockIsFree() {
    ThreeMembers.await(
        "the lock is free",
        () -> {
          try {
            return cluster.etcdctl(0, "get", KEY).isEmpty();
          } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
          }
        });
  }

  /** No read succeeds meanwhile, and yet the two members that are left are needed. */
  @Test
  void noMemberMayBeStoppedWhileItsClusterElectsALeader() throws IOException {
    int leader = cluster.leader();
    RealEtcdAgent agent = cluster.agent(leader);
    agent.agent().close(); // or it would start the leader again
    cluster.crash(leader);
    for (int index = 0; index < 3; index++) {
      if (index != leader) {
        refusesForTheQuorum(cluster.client(index), cluster.member(index));
      }
    }
    assertFalse(cluster.client(leader).isHealthy(cluster.member(leader)));

    agent.restartAgent();
    cluster.allServe();
  }

  private MemberConfig restarted(int index) {
    MemberConfig member = cluster.member(index);
    return TestMembers.restarted(member, member.conduct().restartSerial() + 1);
  }

  private static Code refusal(EtcdGatewayClient client, MemberConfig member) {
    return assertThrows(QuorateException.class, () -> client.lockStop(member, 3600))
        .problem()
        .code();
  }

  /** On a busy machine, the cluster may first answer too late for the lock. */
  private static void refusesForTheQuorum(EtcdGatewayClient client, MemberConfig member) {
    ThreeMembers.await(
        "the quorum is the reason",
        () -> {
          Code code = refusal(client, member);
          assertTrue(code == Code.Q2019 || code == Code.Q2028, code::name);
          return code == Code.Q2019;
        });
  }

  private HostReport.Trouble refusal(int index) {
    return cluster
        .agent(index)
        .await("a refusal", report -> !report.members().getFirst().problems().isEmpty())
        .problems()
        .getFirst();
  }

  @Test
  void theLockOfADeadAgentIsWaitedForUntilItsLeaseEnds() throws IOException {
    String lease = lock("m9 on 10.0.0.9\u001b[2J");
    int orders = cluster.orders(1);
    cluster.want(1, restarted(1));
    HostReport.Trouble refusal = refusal(1);
    assertEquals(Code.Q2028, refusal.code(), refusal.toString());
    assertTrue(refusal.sentence().contains("m9 on 10.0.0.9??2J is being"), refusal.toString());
    assertEquals(orders, cluster.orders(1));
    var unused = cluster.etcdctl(0, "lease", "revoke", lease);
    cluster.allServe();
    assertEquals(orders + 1, cluster.orders(1));
    lockIsFree();
  }

  @Test
  void anAgentTakesTheLockAgainThatItHeldWhenItWasKilled() throws IOException {
    var unused = lock("m1 on 127.0.0.1");
    cluster.want(1, restarted(1));
    cluster.allServe();
    lockIsFree();
  }

  @Test
  void anAgentGivesBackWhatItHeldWhenItWasKilled() throws IOException {
    var unused = lock("m1 on 127.0.0.1");
    cluster.agent(1).restartAgent();
    lockIsFree();
  }

  private CommandResult put(String value) throws IOException {
    return cluster.agent(0).tryEtcdctl(cluster.member(0), "put", "a", value);
  }

  /** The restart with a higher quota is what repairs the cluster. */
  @Test
  void aClusterThatIsFullIsRestartedWithoutTheLock() throws IOException {
    String value = "x".repeat(100_000);
    CommandResult put = put(value);
    while (put.succeeded()) {
      put = put(value);
    }
    assertTrue(put.errors().contains("database space exceeded"), put.errors());
    for (int index = 0; index < 3; index++) {
      var settings = new TreeMap<>(cluster.member(index).settings());
      settings.put("quota-backend-bytes", new Setting.Whole(1L << 30));
      cluster.want(index, cluster.member(index).withSettings(settings));
      cluster.allServe();
    }
    var unused = cluster.etcdctl(0, "alarm", "disarm");
    assertTrue(put("1").succeeded());
  }

  @Test
  void whereEtcdDoesNotAdmitTheAgentTheQuorumCheckDecidesAlone() throws IOException {
    var unused = cluster.etcdctl(0, "user", "add", "root:secret");
    unused = cluster.etcdctl(0, "user", "grant-role", "root", "root");
    unused = cluster.etcdctl(0, "auth", "enable");
    cluster.want(1, restarted(1));
    cluster.allServe();
    unused = cluster.etcdctl(0, "--user=root:secret", "auth", "disable");
    unused = cluster.etcdctl(0, "user", "delete", "root");
  }

  @Test
  void aMemberWithoutQuorumIsStoppedWithoutTheLock() throws IOException {
    List<MemberConfig> before = List.of(cluster.member(0), cluster.member(1));
    for (int index = 0; index < 2; index++) {
      cluster.want(
          index, TestMembers.accepting(cluster.member(index)).withRun(MemberConfig.Run.STOPPED));
      cluster.agent(index).converged();
    }
    assertFalse(cluster.client(2).lockStop(cluster.member(2), 3600));
    cluster.want(0, before.get(0));
    cluster.want(1, before.get(1));
    cluster.allServe();
  }

  /** It has no vote. */
  @Test
  void aLearnerIsStoppedWithoutTheLock(@TempDir Path root) throws IOException {
    RealReleases releases = new RealReleases();
    TestSigner signer = new TestSigner(InstantSource.system(), "127.0.0.1", "localhost");
    try (RealEtcdAgent voters = new RealEtcdAgent(root.resolve("voter"), releases, signer);
        RealEtcdAgent learners = new RealEtcdAgent(root.resolve("learner"), releases, signer)) {
      MemberConfig voter = one("m1", releases.get("3.5.30"));
      MemberConfig learner = one("m2", releases.get("3.5.30"));
      voters.want(voter);
      voters.converged();
      identified(voters);
      String peer = learner.endpoints().peerUrl();
      var unused = voters.etcdctl(voter, "member", "add", "m2", "--learner", "--peer-urls=" + peer);
      unused = voters.etcdctl(voter, "put", KEY, "m9 on 10.0.0.9");
      var members = new TreeMap<>(Map.of("m1", voter.endpoints().peerUrl(), "m2", peer));
      learner = learner.withFormation(new MemberConfig.Formation(members, true, "token-1"));
      learners.want(learner);
      learners.converged();
      identified(learners);
      EtcdGatewayClient client =
          new EtcdGatewayClient(learners.host, learners.layout, it -> Optional.empty());
      assertFalse(client.lockStop(learner, 3600));
    }
  }

  /** Of a cluster of one, so the quorum check refuses the stop, and the lock is given back. */
  @ParameterizedTest
  @Tag("soak")
  @ValueSource(strings = {"3.4.23", "3.6.15", "3.7.2"})
  void everyReleaseGivesTheLock(String version, @TempDir Path root) throws IOException {
    RealReleases releases = new RealReleases();
    TestSigner signer = new TestSigner(InstantSource.system(), "127.0.0.1", "localhost");
    try (RealEtcdAgent agent = new RealEtcdAgent(root, releases, signer)) {
      MemberConfig member = one("m1", releases.get(version));
      agent.want(member);
      agent.converged();
      identified(agent);
      EtcdGatewayClient client =
          new EtcdGatewayClient(agent.host, agent.layout, it -> Optional.empty());
      assertEquals(Code.Q2019, refusal(client, member));
      String key = Base64.getEncoder().encodeToString(KEY.getBytes(StandardCharsets.UTF_8));
      String answer =
          new MemberHttpsClient(agent.host, agent.layout)
              .post(
                  member,
                  member.endpoints().clientUrl() + "/v3/kv/range",
                  "{\"key\":\"%s\"}".formatted(key))
              .body();
      assertTrue(answer.contains("\"revision\":\"3\""), answer);
      assertFalse(answer.contains("kvs"), answer);
    }
  }

  private static MemberConfig one(String name, Release release) throws IOException {
    return TestMembers.one("c2", name, Path.of("/data"), release, Ports.free(), Ports.free());
  }

  private static void identified(RealEtcdAgent agent) {
    agent.await("identity", r -> !r.members().getFirst().data().memberId().isEmpty());
  }

  @Test
  void agentsReportThatTheirMembersAreHealthy() {
    var unused =
        cluster
            .agent(0)
            .await(
                "the health check",
                report ->
                    report.healthyClusters().equals(List.of(cluster.member(0).id().cluster())));
  }
}
