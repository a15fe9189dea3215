package io.quorate.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Release;
import io.quorate.common.model.Seed;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.coordinator.cli.Cli;
import io.quorate.coordinator.cli.core.Terminal;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.service.OperatorService;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Clusters;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.Samples;
import io.quorate.coordinator.store.Store;
import io.quorate.coordinator.store.sqlite.SqliteStore;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator whose data directory came back from a backup, with its command line. */
class RestoredCoordinatorTest {
  private static final String PROD =
      """
      cluster: prod
      version: 3.5.30
      members: [{name: etcd-1, host: node-1, address: 127.0.0.41}]
      ports: {client: 9, peer: 10}
      """;
  private static final InstantSource CLOCK = InstantSource.system();

  @TempDir Path data;

  /** Whoever was revoked after the backup has a valid certificate in it. */
  @Test
  void operatorsAndHostsComeBackOnlyWhenSomebodySaysSo() throws IOException {
    start().close(); // makes the first administrator
    X509Certificate lin;
    X509Certificate ci;
    try (Store store = SqliteStore.open(data)) {
      lin = operator(store, "lin", Role.ADMIN);
      ci = operator(store, "ci", Role.OPERATOR);
      join(store, "node-1");
      join(store, "node-2");
    }

    QuorateException unknown =
        assertThrows(QuorateException.class, () -> restored(Set.of("cj"), Set.of()));
    assertEquals(Code.Q1314, unknown.problem().code());
    assertEquals(List.of("admin", "lin", "ci"), valid(), "nothing was changed");

    String said = restored(Set.of("ci"), Set.of("node-2"));
    assertTrue(said.contains("quorate operator add lin --role admin --out DIR"), said);
    assertFalse(said.contains("operator add ci"), said);
    assertTrue(said.contains("quorate host revoke node-1"), said);
    assertFalse(said.contains("node-2"), said);
    assertEquals(List.of("admin", "ci"), valid());
    try (Store store = SqliteStore.open(data)) {
      OperatorService identities =
          new OperatorService(store, authorities(), () -> "", InstantSource.system());
      assertEquals(Optional.empty(), identities.identify(List.of(lin)));
      assertTrue(identities.identify(List.of(ci)).isPresent());
      assertTrue(identities.identify(List.of(firstAdministrator())).isPresent());
      assertEquals(
          Hosts.State.REVOKED, store.hosts().find(HostName.of("node-2")).orElseThrow().state());
    }
  }

  /**
   * etcd-1 has moved from node-1 to node-5 after the backup, and node-1 shows its configuration of
   * before. Both are signed.
   */
  @Test
  void nothingHappensToAClusterThatTwoHostsClaimUntilOneIsRevoked() throws Exception {
    try (Store store = SqliteStore.open(data)) {
      store
          .clusters()
          .create(
              new Clusters.Cluster(
                  Samples.PROD,
                  PROD,
                  SpecFile.require(PROD, "prod.yaml"),
                  formed(),
                  1,
                  false,
                  Instant.now(),
                  "ann"));
      store.restored();
      for (String host : List.of("node-1", "node-5")) {
        join(store, host);
        store
            .hostConfigs()
            .adopt(
                HostName.of(host),
                new HostConfig(1, 7, List.of(member("127.0.0.4" + host.charAt(5))), 3),
                Instant.now());
      }
    }
    try (Coordinator coordinator = start()) {
      String status = until(s -> s.contains("Q1216"), "status", "prod");
      assertTrue(status.contains("node-1 claims to run etcd-1"), status);
      assertTrue(status.contains("node-5 claims to run etcd-1"), status);
      assertTrue(status.contains("quorate host revoke node-1 --confirm=node-1"), status);
      String events = until(s -> s.contains("Q1216"), "events");
      assertTrue(events.contains("node-1") && events.contains("node-5"), events);

      quorate("host", "revoke", "node-1", "--confirm=node-1");
      until(s -> !s.contains("Q1216"), "status", "prod");
      assertFalse(coordinator.address().isEmpty());
    }
    try (Store store = SqliteStore.open(data)) {
      assertEquals(Set.of(HostName.of("node-5")), store.hostConfigs().of(Samples.PROD).keySet());
      assertEquals(
          List.of(member("127.0.0.45")),
          store.hostConfigs().current(HostName.of("node-5"), 1).members());
    }
  }

  private Coordinator start() {
    return Coordinator.start(
        new CoordinatorSetup(
            data,
            data.resolve("snapshots"),
            "127.0.0.1",
            0,
            List.of("127.0.0.1"),
            Optional.empty(),
            Optional.empty()));
  }

  private String restored(Set<String> keepOperators, Set<String> revokeHosts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Store store = SqliteStore.open(data);
        PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8)) {
      new RestoredDataDirectory(store, data, Instant.now(), printed)
          .mark(new RestoredDataDirectory.Choices(keepOperators, revokeHosts));
    }
    return out.toString(StandardCharsets.UTF_8);
  }

  /** What the command line prints for the first administrator. */
  private String quorate(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
    Terminal terminal =
        new Terminal(
            printed,
            printed,
            new BufferedReader(new StringReader("")),
            new Terminal.Connected(false, false, false),
            Map.of("QUORATE_CONTEXT_FILE", data.resolve("operator/contexts.yaml").toString()));
    new Cli(terminal, CLOCK).run(words);
    return out.toString(StandardCharsets.UTF_8);
  }

  private String until(Predicate<String> right, String... words) throws InterruptedException {
    Instant end = Instant.now().plusSeconds(60);
    String said = quorate(words);
    while (!right.test(said)) {
      assertTrue(Instant.now().isBefore(end), said);
      TimeUnit.MILLISECONDS.sleep(50);
      said = quorate(words);
    }
    return said;
  }

  private Authorities authorities() {
    return Authorities.open(data.resolve("pki"), CLOCK);
  }

  private X509Certificate operator(Store store, String name, Role role) {
    return Certificates.fromPem(
            new OperatorService(store, authorities(), () -> "", CLOCK)
                .add(
                    name,
                    role,
                    CertificateRequest.makePem(Keys.generate(KeyAlgorithm.ECDSA_P256)),
                    Optional.of(Duration.ofDays(1)),
                    new Caller("ann", Role.ADMIN))
                .certificatePem())
        .getFirst();
  }

  private X509Certificate firstAdministrator() throws IOException {
    return Certificates.fromPem(Files.readString(data.resolve("operator/operator.crt"))).getFirst();
  }

  private List<String> valid() {
    try (Store store = SqliteStore.open(data)) {
      return store.operators().list().stream()
          .filter(o -> o.revoked().isEmpty())
          .map(o -> o.name())
          .toList();
    }
  }

  private static void join(Store store, String host) {
    store
        .hosts()
        .save(
            new Hosts.Host(
                HostName.of(host),
                Hosts.State.JOINED,
                Hosts.Serials.first("1"),
                Instant.now(),
                Optional.empty()));
  }

  private static Intent formed() {
    Intent intent = Samples.intent(1);
    return new Intent(
        1,
        new Intent.Foundation("token-1", new Seed.Empty(), List.of(), true, 7, List.of()),
        intent.control(),
        Optional.empty(),
        intent.restarts(),
        intent.certificates(),
        new TreeMap<>(),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty());
  }

  private static MemberConfig member(String address) {
    Release release = new Release(EtcdVersion.parse("3.5.30"), "amd64", "ab".repeat(32), 20);
    return new MemberConfig(
        new MemberConfig.Id(Samples.PROD, MemberName.of("etcd-1")),
        new MemberConfig.Endpoints(address, 9, 10),
        new MemberConfig.Directories("/var/lib/etcd/prod", "/var/lib/etcd/prod/wal"),
        new MemberConfig.Releases(release, List.of(release)),
        new TreeMap<>(),
        new MemberConfig.Data("token-1", new Seed.Empty(), List.of()),
        new MemberConfig.Formation(new TreeMap<>(), false, "token-1"),
        new MemberConfig.Certificates(List.of(), "ecdsa-p256", Duration.ofDays(90), 1),
        new MemberConfig.Conduct(
            MemberConfig.Run.RUNNING,
            0,
            MemberConfig.Drift.REPAIR,
            new TreeMap<>(),
            Optional.empty()));
  }
}
