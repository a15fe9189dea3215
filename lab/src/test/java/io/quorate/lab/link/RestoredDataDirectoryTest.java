package io.quorate.lab.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.agent.etcd.MemberSigner;
import io.quorate.agent.session.RemoteSigner;
import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Release;
import io.quorate.common.model.Seed;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.wire.WireMapper;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Clusters;
import io.quorate.coordinator.store.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a coordinator that came back from a backup believes of the configurations of hosts. */
class RestoredDataDirectoryTest {
  private static final String PROD =
      """
      cluster: prod
      version: 3.5.30
      members: [{name: etcd-1, host: node-1, address: 10.0.0.1}]
      certificates: {validity: 30d, names: [etcd.example]}
      """;
  private static final MemberConfig.Id MEMBER =
      new MemberConfig.Id(ClusterName.of("prod"), MemberName.of("etcd-1"));
  private static final HostName NODE = HostName.of("node-1");
  private static final HostName OTHER = HostName.of("node-6");
  private static final Duration TEN_YEARS = Duration.ofDays(3650);

  @TempDir Path directory;
  private Wire wire;

  @BeforeEach
  void connect() throws Exception {
    wire = new Wire(directory, InstantSource.system());
    wire.store
        .clusters()
        .create(
            new Clusters.Cluster(
                ClusterName.of("prod"),
                PROD,
                SpecFile.require(PROD, "prod.yaml"),
                Samples.intent(1),
                1,
                false,
                Samples.NOW,
                "ann"));
  }

  @AfterEach
  void hangUp() throws Exception {
    wire.close();
  }

  @Test
  void aHostThatInventsItsConfigurationIsRefusedAndGetsNoCertificates() throws Exception {
    wire.join("node-6", wire.token("node-6"));
    restore();
    MemberConfig invented = member("bank.example", TEN_YEARS);
    Wire.Agent agent = claims("node-6", WireMapper.unsigned(config(7, invented)));
    awaitRefused("node-6");
    assertEquals(Code.Q1207, refusedCertificate(agent));
    assertEquals(List.of(), wire.store.hostConfigs().current(OTHER, 1).members());
    assertFalse(wire.gateway.seen(OTHER).isPresent());
  }

  /** It is signed, but for another host. */
  @Test
  void aHostThatShowsTheConfigurationOfAnotherIsRefused() throws Exception {
    wire.join("node-6", wire.token("node-6"));
    SignedHostConfig stolen = signed(NODE, config(7, member("etcd.example", TEN_YEARS)));
    restore();
    claims("node-6", stolen);
    awaitRefused("node-6");
    assertFalse(wire.store.hostConfigs().known(OTHER));
  }

  /** A store that is older than a host is refused until it is declared to be restored. */
  @Test
  void whatTheCoordinatorHadSignedIsLearned() throws Exception {
    FakeHost host = new FakeHost();
    Wire.Agent before = wire.agent("node-1", host);
    Wire.until("it has a configuration", () -> !host.documents.isEmpty());
    wire.store
        .hostConfigs()
        .issue(Map.of(NODE, member("etcd.example", Duration.ofDays(30))), Instant.now());
    wire.gateway.push(NODE);
    Wire.until("it has the newest one", () -> host.generation() == 1);
    SignedHostConfig inForce = host.hostConfig().orElseThrow();
    before.close();

    // The backup knows nothing of the member.
    wire.store.hostConfigs().forget(NODE, MEMBER);
    String token = wire.token("node-7");
    restore();
    FakeHost after = new FakeHost();
    after.applyHostConfig(inForce);
    after.documents.clear();
    Wire.Agent agent = wire.agent("node-1", after);
    Wire.until("it is told its configuration", () -> !after.documents.isEmpty());
    HostConfig told = after.documents.remove();
    assertEquals(inForce.config().members(), told.members());
    assertTrue(told.generation() > inForce.config().generation());
    assertTrue(told.epoch() > inForce.config().epoch());
    assertEquals(List.of("etcd.example", "10.0.0.1"), Certificates.names(certificate(agent)));
    QuorateException used = assertThrows(QuorateException.class, () -> wire.join("node-7", token));
    assertEquals(Code.Q1202, used.problem().code(), "it may have been used after the backup");
  }

  @Test
  void aRemovedAuthorityCountsOnlyForTheStoredConfiguration() throws Exception {
    wire.store.hostConfigs().issue(Map.of(NODE, member("etcd.example", TEN_YEARS)), Instant.now());
    SignedHostConfig stored = signed(NODE, wire.store.hostConfigs().current(NODE, 1));
    SignedHostConfig forged = signed(OTHER, stored.config());
    wire.authorities.sets().start();
    wire.authorities.sets().finish();
    assertTrue(wire.lookAtCertificate());
    restore();

    claims("node-1", stored);
    claims("node-6", forged);
    Wire.until("it is learned", () -> wire.store.hostConfigs().known(NODE));
    awaitRefused("node-6");
  }

  /** An old configuration is signed as well; the file decides about certificates. */
  @Test
  void anOldConfigurationBringsNoOldNames() throws Exception {
    wire.join("node-1", wire.token("node-1"));
    SignedHostConfig old = signed(NODE, config(7, member("bank.example", TEN_YEARS)));
    restore();
    Wire.Agent agent = claims("node-1", old);
    Wire.until("it is learned", () -> wire.store.hostConfigs().known(NODE));
    assertEquals(Code.Q1215, refusedCertificate(agent));
  }

  /** What the backup says about a host that has not connected may be out of date as well. */
  @Test
  void theBackupBringsNoOldNamesEither() throws Exception {
    wire.store.hostConfigs().issue(Map.of(NODE, member("bank.example", TEN_YEARS)), Instant.now());
    wire.join("node-1", wire.token("node-1"));
    restore();
    Wire.Agent agent = claims("node-1", WireMapper.unsigned(config(7, member("x", TEN_YEARS))));
    assertEquals(Code.Q1215, refusedCertificate(agent));
  }

  @Test
  void noCertificateLivesLongerThanTheFileOfTheClusterSays() throws Exception {
    wire.join("node-1", wire.token("node-1"));
    wire.store.hostConfigs().issue(Map.of(NODE, member("a.example", TEN_YEARS)), Instant.now());
    Instant end = certificate(wire.agent("node-1", new FakeHost())).getNotAfter().toInstant();
    assertTrue(end.isBefore(Instant.now().plus(Duration.ofDays(31))), end::toString);
  }

  /** It has joined after the backup, and joins again with the configuration that it has. */
  @Test
  void aHostThatTheBackupDoesNotKnowIsLearnedWhenItHasJoinedAgain() throws Exception {
    SignedHostConfig inForce = signed(OTHER, config(7, member("etcd.example", TEN_YEARS)));
    restore();
    claims("node-6", inForce);
    Wire.until("it is learned", () -> wire.store.hostConfigs().find(OTHER, MEMBER).isPresent());
  }

  /** A normal coordinator does not ask for a signature. */
  @Test
  void anAgentWithoutASignatureGoesOn() throws Exception {
    wire.join("node-1", wire.token("node-1"));
    wire.store.hostConfigs().issue(Map.of(NODE, member("a.example", TEN_YEARS)), Instant.now());
    FakeHost host = new FakeHost();
    host.applyHostConfig(WireMapper.unsigned(wire.store.hostConfigs().current(NODE, 1)));
    host.documents.clear();
    wire.agent("node-1", host);
    Wire.until("it is told its configuration", () -> !host.documents.isEmpty());
    assertTrue(host.hostConfig().orElseThrow().signature().length > 0);
  }

  private void restore() throws Exception {
    wire.store.restored();
    wire.restartCoordinator();
  }

  private Wire.Agent claims(String host, SignedHostConfig claim) {
    FakeHost fake = new FakeHost();
    fake.applyHostConfig(claim);
    return wire.agent(host, fake);
  }

  private void awaitRefused(String host) throws InterruptedException {
    Wire.until(
        "its claim is refused, and people are told",
        () ->
            wire.store.activity().events(Optional.empty(), 0, 100).stream()
                .anyMatch(
                    e -> e.subject().equals(host) && e.code().equals(Optional.of(Code.Q1215))));
  }

  private SignedHostConfig signed(HostName host, HostConfig config) {
    byte[] bytes = WireMapper.encode(config);
    return WireMapper.signed(bytes, wire.authorities.signConfiguration(host, bytes));
  }

  private static HostConfig config(long generation, MemberConfig member) {
    return new HostConfig(1, generation, List.of(member), 3);
  }

  private static MemberConfig member(String name, Duration validity) {
    Release release =
        new Release(EtcdVersion.parse("3.5.30"), "amd64", "ab".repeat(32), 20_000_000);
    return new MemberConfig(
        MEMBER,
        new MemberConfig.Endpoints("10.0.0.1", 2379, 2380),
        new MemberConfig.Directories("/var/lib/etcd/prod", "/var/lib/etcd/prod/wal"),
        new MemberConfig.Releases(release, List.of(release)),
        new TreeMap<>(),
        new MemberConfig.Data("token-1", new Seed.Empty(), List.of()),
        new MemberConfig.Formation(new TreeMap<>(), false, "token-1"),
        new MemberConfig.Certificates(List.of(name), "ecdsa-p256", validity, 1),
        new MemberConfig.Conduct(
            MemberConfig.Run.RUNNING,
            0,
            MemberConfig.Drift.REPAIR,
            new TreeMap<>(),
            Optional.empty()));
  }

  private static X509Certificate certificate(Wire.Agent agent) throws Exception {
    MemberSigner.Signed signed =
        new RemoteSigner(agent.coordinators())
            .sign(MEMBER, new MemberSigner.Requests(request(), request(), request()));
    return Certificates.fromPem(signed.peer()).getFirst();
  }

  private static String request() {
    return CertificateRequest.makePem(Keys.generate(KeyAlgorithm.ECDSA_P256));
  }

  private static Code refusedCertificate(Wire.Agent agent) {
    IOException refused = assertThrows(IOException.class, () -> certificate(agent));
    return assertInstanceOf(QuorateException.class, refused.getCause()).problem().code();
  }
}
