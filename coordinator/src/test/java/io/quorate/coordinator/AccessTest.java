package io.quorate.coordinator;

import static io.quorate.coordinator.RunningCoordinator.await;
import static io.quorate.coordinator.RunningCoordinator.call;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pin;
import io.quorate.common.wire.v1.Agent;
import io.quorate.common.wire.v1.FetchBlobRequest;
import io.quorate.common.wire.v1.FromAgent;
import io.quorate.common.wire.v1.JoinRequest;
import io.quorate.common.wire.v1.RenewRequest;
import io.quorate.common.wire.v1.SignMemberRequest;
import io.quorate.common.wire.v1.TunnelMessage;
import io.quorate.common.wire.v1.UploadChunk;
import io.quorate.common.wire.v1.UploadStatusRequest;
import io.quorate.coordinator.api.ApiRouter;
import io.quorate.coordinator.api.FakeServices;
import io.quorate.coordinator.api.RouteTable;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.MemoryStore;
import io.quorate.coordinator.store.Operators;
import io.quorate.coordinator.store.Samples;
import io.quorate.coordinator.store.SentOperations;
import io.quorate.coordinator.store.Store;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every gRPC method and every HTTP route, called with every kind of credential that must not work.
 * A new method or route fails here until it says who may use it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessTest {
  /** Which message each method takes, and who may call it: an agent, or anyone. */
  private record Allowed(Message message, boolean anyone) {}

  private static final Map<String, Allowed> METHODS =
      Map.of(
          "Join", new Allowed(JoinRequest.getDefaultInstance(), true),
          "Renew", new Allowed(RenewRequest.getDefaultInstance(), false),
          "Session", new Allowed(FromAgent.getDefaultInstance(), false),
          "SignMember", new Allowed(SignMemberRequest.getDefaultInstance(), false),
          "FetchBlob", new Allowed(FetchBlobRequest.getDefaultInstance(), false),
          "UploadStatus", new Allowed(UploadStatusRequest.getDefaultInstance(), false),
          "Upload", new Allowed(UploadChunk.getDefaultInstance(), false),
          "Tunnel", new Allowed(TunnelMessage.getDefaultInstance(), false));

  /** The least role for each route. */
  private static final String ROUTES =
      """
      GET /healthz                                                   anyone
      GET /metrics                                                   viewer
      GET /sd/prometheus                                             viewer
      POST /v1/agent-packages                                        admin
      POST /v1/agent-upgrades                                        operator
      GET /v1/agent-upgrades/{id}                                    viewer
      POST /v1/apply                                                 operator
      GET /v1/audit                                                  viewer
      GET /v1/audit/verdict                                          viewer
      POST /v1/check                                                 operator
      GET /v1/clusters                                               viewer
      DELETE /v1/clusters/{cluster}                                  admin
      GET /v1/clusters/{cluster}                                     viewer
      GET /v1/clusters/{cluster}/access                              viewer
      POST /v1/clusters/{cluster}/certificates/authorities           operator
      POST /v1/clusters/{cluster}/certificates/rotate                operator
      POST /v1/clusters/{cluster}/client-certificates                admin
      GET /v1/clusters/{cluster}/file                                viewer
      GET /v1/clusters/{cluster}/logs                                viewer
      DELETE /v1/clusters/{cluster}/members/{member}                 operator
      POST /v1/clusters/{cluster}/members/{member}/move              operator
      POST /v1/clusters/{cluster}/members/{member}/move/way          operator
      POST /v1/clusters/{cluster}/members/{member}/replace           operator
      POST /v1/clusters/{cluster}/recover                            admin
      GET /v1/clusters/{cluster}/recovery                            viewer
      POST /v1/clusters/{cluster}/restart                            operator
      POST /v1/clusters/{cluster}/compact                            operator
      POST /v1/clusters/{cluster}/defragment                         operator
      POST /v1/clusters/{cluster}/isolate                            operator
      GET /v1/clusters/{cluster}/alarms                              viewer
      POST /v1/clusters/{cluster}/alarms/clear                       operator
      GET /v1/clusters/{cluster}/diagnosis                           operator
      GET /v1/disks                                                  viewer
      POST /v1/hosts/{host}/disk-probe                               operator
      POST /v1/clusters/{cluster}/forget                             admin
      POST /v1/clusters/{cluster}/certificates/extend                admin
      POST /v1/clusters/{cluster}/handover                           admin
      POST /v1/clusters/{cluster}/restore                            admin
      GET /v1/clusters/{cluster}/rollout                             viewer
      POST /v1/clusters/{cluster}/rollout/abort                      operator
      POST /v1/clusters/{cluster}/rollout/pause                      operator
      POST /v1/clusters/{cluster}/rollout/resume                     operator
      GET /v1/clusters/{cluster}/rollouts                            viewer
      GET /v1/clusters/{cluster}/rollouts/{number}                   viewer
      GET /v1/clusters/{cluster}/snapshots                           viewer
      POST /v1/clusters/{cluster}/snapshots                          operator
      POST /v1/clusters/{cluster}/snapshots/data                     admin
      POST /v1/clusters/{cluster}/snapshots/file                     admin
      POST /v1/clusters/{cluster}/snapshots/{id}/verify              operator
      GET /v1/events                                                 viewer
      POST /v1/foreign-certificates                                  operator
      POST /v1/found-clusters                                        operator
      POST /v1/host-tokens                                           admin
      GET /v1/hosts                                                  viewer
      GET /v1/hosts/{host}                                           viewer
      POST /v1/hosts/{host}/drain                                    operator
      POST /v1/hosts/{host}/foreign-certificates                     operator
      POST /v1/hosts/{host}/readdress                                operator
      POST /v1/hosts/{host}/revoke                                   admin
      GET /v1/openapi.json                                           viewer
      GET /v1/operators                                              admin
      POST /v1/operators                                             admin
      POST /v1/operators/{id}/revoke                                 admin
      POST /v1/operators/renew                                       viewer
      GET /v1/coordinators                                           viewer
      POST /v1/coordinators/add                                      admin
      POST /v1/coordinators/remove                                   admin
      GET /v1/coordinator/authorities                                admin
      POST /v1/coordinator/authorities/start                         admin
      POST /v1/coordinator/authorities/revert                        admin
      POST /v1/coordinator/authorities/finish                        admin
      POST /v1/plans                                                 viewer
      GET /v1/plans/{id}                                             viewer
      POST /v1/plans/{id}/apply                                      operator
      GET /v1/releases                                               viewer
      POST /v1/releases                                              admin
      DELETE /v1/releases/{id}                                       admin
      GET /v1/self                                                   viewer
      """;

  private static final HostName REVOKED_HOST = RunningCoordinator.HOSTS.get(2);
  private static final KeyPair KEYS = Keys.generate(KeyAlgorithm.ECDSA_P256);

  private RunningCoordinator coordinator;
  private Authority agents;
  private Authority operators;
  private Credentials revokedOperator;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    Authorities.open(folder.resolve("data/pki"), InstantSource.system());
    agents = authority(folder, "agents");
    operators = authority(folder, "operators");
    revokedOperator = operator(operators, Instant.now(), CertificateTemplate.Usage.CLIENT);
    coordinator = RunningCoordinator.here(folder, this::fill);
  }

  @AfterAll
  void stop() {
    coordinator.close();
  }

  /** An operation for node-1, and somebody who was revoked of each kind. */
  private void fill(Store store) {
    store
        .operators()
        .save(
            new Operators.Operator(
                Certificates.serial(revokedOperator.certificate()),
                "ann",
                Role.ADMIN.text(),
                Instant.now(),
                "test",
                Instant.now().plusSeconds(1_000),
                Optional.of(Instant.now()),
                Optional.of(Pin.of(revokedOperator.certificate()).text())));
    Hosts.Host host = store.hosts().find(REVOKED_HOST).orElseThrow();
    store.hosts().save(host.revokedAt(Instant.now()));
    MemberConfig.Id member = new MemberConfig.Id(Samples.PROD, MemberName.of("etcd-1"));
    store
        .operations()
        .add(
            new SentOperations.Sent(
                new Operation(
                    "snap-1",
                    1,
                    Instant.now().plusSeconds(1_000),
                    new Operation.SaveSnapshot(member)),
                RunningCoordinator.HOSTS.getFirst(),
                Optional.of(Samples.PROD),
                Optional.of(member.member()),
                Instant.now(),
                Optional.empty(),
                Optional.empty()));
  }

  private static Authority authority(Path folder, String name) {
    try {
      return Authority.fromPem(Files.readString(folder.resolve("data/pki/" + name + "-ca.pem")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Credentials agent(
      Authority authority, Instant from, CertificateTemplate.Usage usage) {
    CertificateTemplate leaf =
        CertificateTemplate.of("node-1", Duration.ofDays(1), usage)
            .withUri("quorate://agent/node-1");
    return new Credentials(
        KEYS.getPrivate(), List.of(authority.issue(leaf, KEYS.getPublic(), from)));
  }

  private static Credentials operator(
      Authority authority, Instant from, CertificateTemplate.Usage usage) {
    CertificateTemplate leaf =
        CertificateTemplate.of("ann", Duration.ofDays(1), usage)
            .withOrganization(Role.ADMIN.text())
            .withUri("quorate://operator/ann");
    return new Credentials(
        KEYS.getPrivate(), List.of(authority.issue(leaf, KEYS.getPublic(), from)));
  }

  /** Certificates that the TLS handshake must not accept, by what is wrong with them. */
  private static Map<String, Credentials> unacceptable(Authority real, Signer signer) {
    Instant now = Instant.now();
    String name = Certificates.subject(real.certificate(), "CN").getFirst();
    Authority foreign = Authority.create(name, KeyAlgorithm.ECDSA_P256, Duration.ofDays(9), now);
    return Map.of(
        "foreign", signer.sign(foreign, now, CertificateTemplate.Usage.CLIENT),
        "expired", signer.sign(real, now.minusSeconds(200_000), CertificateTemplate.Usage.CLIENT),
        "not yet valid", signer.sign(real, now.plusSeconds(900), CertificateTemplate.Usage.CLIENT),
        "for servers", signer.sign(real, now, CertificateTemplate.Usage.SERVER));
  }

  private interface Signer {
    Credentials sign(Authority authority, Instant from, CertificateTemplate.Usage usage);
  }

  @Test
  void everyMethodSaysWhoMayCallIt() {
    assertEquals(
        Agent.getDescriptor().findServiceByName("AgentService").getMethods().stream()
            .map(MethodDescriptor::getName)
            .collect(Collectors.toCollection(TreeSet::new)),
        new TreeSet<>(METHODS.keySet()));
  }

  @Test
  void everyRouteSaysWhoMayUseIt(@TempDir Path folder) {
    ApiRouter.Setup setup =
        new ApiRouter.Setup(
            new FakeServices(folder, Authorities.open(folder, InstantSource.system()))
                .services(new MemoryStore().audit()),
            InstantSource.system(),
            "test");
    Map<String, String> actual = new TreeMap<>();
    for (Route route : RouteTable.of(setup, pause -> {})) {
      actual.put(
          route.method() + " " + route.path(),
          route.access().role().map(Role::text).orElse("anyone"));
    }
    assertEquals(routes(), actual);
  }

  private static Map<String, String> routes() {
    Map<String, String> routes = new TreeMap<>();
    ROUTES
        .lines()
        .map(line -> line.trim().split(" +"))
        .forEach(words -> routes.put(words[0] + " " + words[1], words[2]));
    return routes;
  }

  @Test
  void withoutACertificateOnlyJoinAndHealth() throws Exception {
    refuses(all(), name -> coordinator.client(Optional.empty()), "16", "401");
  }

  @Test
  void whoIsRevokedMayDoNothing() throws Exception {
    HttpClient agent = coordinator.client(Optional.of(coordinator.agent(2)));
    HttpClient operator = coordinator.client(Optional.of(revokedOperator));
    refuses(all(), name -> agent, "7", "403");
    refuses(all(), name -> operator, "7", "403");
  }

  @Test
  void agentsHaveNoRoutesAndOperatorsNoMethods() throws Exception {
    HttpClient agent = coordinator.client(Optional.of(coordinator.agent(0)));
    HttpClient operator = coordinator.client(Optional.of(coordinator.operator(Role.ADMIN)));
    refuses(routes().keySet(), name -> agent, "", "403");
    refuses(METHODS.keySet(), name -> operator, "7", "");
  }

  @Test
  void otherCertificatesEndTheHandshake() throws Exception {
    closes(METHODS.keySet(), unacceptable(agents, AccessTest::agent));
    closes(routes().keySet(), unacceptable(operators, AccessTest::operator));
  }

  private void closes(Set<String> names, Map<String, Credentials> credentials) throws Exception {
    for (Map.Entry<String, Credentials> each : credentials.entrySet()) {
      HttpClient client = coordinator.client(Optional.of(each.getValue()));
      Map<String, String> answers = answers(names, name -> client);
      assertEquals(Set.of("closed"), Set.copyOf(answers.values()), each.getKey() + answers);
    }
  }

  @Test
  void whatBelongsToAnotherHostIsRefused() throws Exception {
    Message status = UploadStatusRequest.newBuilder().setOperationId("snap-1").build();
    Message chunk = UploadChunk.newBuilder().setOperationId("snap-1").build();
    HttpClient owner = coordinator.client(Optional.of(coordinator.agent(0)));
    HttpClient other = coordinator.client(Optional.of(coordinator.agent(1)));
    assertEquals("0", await(method(owner, "UploadStatus", status)));
    assertEquals("7", await(method(other, "UploadStatus", status)));
    assertEquals("7", await(method(other, "Upload", chunk)));
  }

  private static Set<String> all() {
    Set<String> all = new TreeSet<>(METHODS.keySet());
    all.addAll(routes().keySet());
    return all;
  }

  /** What is open to anyone is answered; all others with the given status of gRPC or HTTP. */
  private static void refuses(
      Set<String> names, Function<String, HttpClient> clients, String method, String route)
      throws Exception {
    Map<String, String> wrong = answers(names, clients);
    wrong
        .entrySet()
        .removeIf(
            each -> {
              Allowed allowed = METHODS.get(each.getKey());
              String expected =
                  allowed != null
                      ? allowed.anyone() ? "9" : method
                      : "anyone".equals(routes().get(each.getKey())) ? "200" : route;
              return each.getValue().equals(expected);
            });
    assertEquals(Map.of(), wrong);
  }

  /**
   * Asks many at once, but fewer than a client may. An answer is a status, or that the connection
   * was closed.
   */
  private static Map<String, String> answers(
      Set<String> names, Function<String, HttpClient> clients) throws Exception {
    Map<String, Future<String>> asked = new TreeMap<>();
    for (String name : names) {
      if (asked.size() % 32 == 31) {
        await(Future.all(List.copyOf(asked.values())));
      }
      HttpClient client = clients.apply(name);
      Allowed allowed = METHODS.get(name);
      asked.put(
          name, allowed != null ? method(client, name, allowed.message()) : route(client, name));
    }
    Map<String, String> answers = new TreeMap<>();
    for (Map.Entry<String, Future<String>> each : asked.entrySet()) {
      answers.put(each.getKey(), await(each.getValue()));
    }
    return answers;
  }

  private static Future<String> method(HttpClient client, String name, Message message) {
    byte[] bytes = message.toByteArray();
    return call(client, name)
        .compose(request -> request.send(RunningCoordinator.message(bytes.length, bytes)))
        .compose(RunningCoordinator::status)
        .otherwise("closed");
  }

  private static Future<String> route(HttpClient client, String name) {
    int space = name.indexOf(' ');
    String path =
        name.substring(space + 1).replace("{number}", "1").replaceAll("\\{[a-z]+}", "node-1");
    return client
        .request(HttpMethod.valueOf(name.substring(0, space)), path)
        .compose(HttpClientRequest::send)
        .map(answer -> String.valueOf(answer.statusCode()))
        .otherwise("closed");
  }
}
