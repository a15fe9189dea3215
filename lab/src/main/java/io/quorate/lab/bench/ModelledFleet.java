package io.quorate.lab.bench;

import io.quorate.agent.session.Coordinators;
import io.quorate.agent.session.Endpoint;
import io.quorate.agent.session.HostJoiner;
import io.quorate.agent.session.Identity;
import io.quorate.agent.session.IdentityFiles;
import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.Pin;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.apiv1.HostView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.files.FileDigests;
import io.quorate.lab.fleet.Await;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Modelled hosts, and the operator who lets them join and deploys clusters on them through the API.
 * Cluster n uses the hosts 3n to 3n + 2.
 */
final class ModelledFleet implements AutoCloseable {
  private static final int MEMBERS = 3;
  private static final int OPERATORS = 8;
  private static final int HOSTS_PER_TOKEN = 100;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /**
   * With more threads, the hosts would get most of the processor time that they share with the
   * coordinators.
   */
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));

  private final LoopbackCoordinators coordinators;
  private final Path directory;
  private final String etcdSha256;
  private final Map<Integer, ModelledHost> hosts = new ConcurrentHashMap<>();
  private final Map<Integer, ModelledCluster> models = new ConcurrentHashMap<>();
  private int clusters;
  private Duration validity = Duration.ofDays(365);

  ModelledFleet(LoopbackCoordinators coordinators) throws IOException {
    this.coordinators = coordinators;
    // In memory, because real hosts do not share one disk with each other and with the store.
    this.directory = Files.createTempDirectory(Path.of("/dev/shm"), "quorate-hosts");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> LoopbackCoordinators.delete(directory)));
    this.etcdSha256 = FileDigests.of(coordinators.etcd());
  }

  Collection<ModelledHost> hosts() {
    return hosts.values();
  }

  int clusters() {
    return clusters;
  }

  static String clusterName(int number) {
    return "c" + number;
  }

  List<ModelledHost> hostsOf(int cluster) {
    return hostNumbers(cluster).mapToObj(hosts::get).toList();
  }

  private static IntStream hostNumbers(int cluster) {
    return IntStream.range(MEMBERS * cluster, MEMBERS * (cluster + 1));
  }

  /** Returns when so many hosts have joined and are connected. */
  void joinUpTo(int count) {
    try (Session session = coordinators.session()) {
      while (hosts.size() < count) {
        HostView.Token token =
            session
                .api()
                .post(
                    "/v1/host-tokens",
                    new Requests.Token(
                        Optional.empty(),
                        List.of(),
                        Optional.of((long) HOSTS_PER_TOKEN),
                        Optional.empty(),
                        Optional.empty()),
                    HostView.Token.class);
        inParallel(
            hosts.size(),
            Math.min(count, hosts.size() + HOSTS_PER_TOKEN),
            (unused, number) -> join(number, token));
      }
    }
    Await.until(
        "all hosts are connected",
        PATIENCE,
        () -> hosts().stream().allMatch(it -> it.epoch() > 0),
        () -> "");
  }

  private void join(int number, HostView.Token token) {
    IdentityFiles files = new IdentityFiles(directory.resolve("h" + number));
    List<Endpoint> addresses =
        CoordinatorAddresses.parse(token.address()).stream().map(Endpoint::parse).toList();
    Identity identity =
        new HostJoiner(vertx, files, InstantSource.system(), "dev")
            .join(
                new HostJoiner.Invitation(
                    addresses,
                    new Pin(token.authorityPin()),
                    token.token(),
                    Optional.of(HostName.of("h" + number))));
    ModelledCluster cluster =
        models.computeIfAbsent(number / MEMBERS, it -> new ModelledCluster(it + 1L));
    ModelledHost host =
        new ModelledHost(
            vertx, new Coordinators(vertx, files, identity, addresses), cluster, etcdSha256);
    hosts.put(number, host);
    host.connect();
  }

  void deployUpTo(int count) {
    inParallel(clusters, count, (session, number) -> apply(session.api(), number));
    clusters = count;
  }

  /**
   * Changes the validity of a cluster's certificates, because that needs neither a snapshot nor a
   * restart. Returns the milliseconds until all its agents had their new configuration.
   */
  double change(Api api, int cluster) {
    Map<ModelledHost, Long> arrived = new ConcurrentHashMap<>();
    hostsOf(cluster)
        .forEach(host -> host.onConfig(() -> arrived.putIfAbsent(host, System.nanoTime())));
    validity = validity.plusHours(1);
    long start = System.nanoTime();
    apply(api, cluster);
    return (Collections.max(arrived.values()) - start) / 1e6;
  }

  /** Returns when the rollout is done. */
  private void apply(Api api, int cluster) {
    long revision =
        api.post(
                "/v1/apply",
                new Requests.Apply(
                    file(cluster), Optional.empty(), Optional.empty(), List.of(), List.of()),
                Changed.class)
            .revision();
    Supplier<ClusterStatus> status =
        () -> api.get("/v1/clusters/" + clusterName(cluster), ClusterStatus.class);
    Predicate<ClusterStatus> isDone =
        it -> it.appliedRevision() == revision && it.rollout().isEmpty();
    // Ask the models first, because each request takes time from the coordinator.
    Await.until(
        "all members have the new configuration",
        PATIENCE,
        () -> hostsOf(cluster).stream().allMatch(it -> it.runsWith(validity)),
        () -> status.get().toString());
    Await.until(
        "the rollout is done",
        PATIENCE,
        () -> isDone.test(status.get()),
        () -> status.get().toString());
  }

  private String file(int cluster) {
    String members =
        hostNumbers(cluster)
            .mapToObj(
                it ->
                    "{name: m%d, host: h%d, address: 127.77.%d.%d}"
                        .formatted(it, it, it / 250, it % 250 + 1))
            .collect(Collectors.joining(", "));
    return """
        cluster: %s
        version: %s
        members: [%s]
        ports: {client: 12379, peer: 12380}
        rollout: {soak: 0s}
        backup: {every: never}
        certificates: {validity: %dh}
        """
        .formatted(clusterName(cluster), LoopbackCoordinators.VERSION, members, validity.toHours());
  }

  private void inParallel(int from, int to, ObjIntConsumer<Session> work) {
    AtomicInteger next = new AtomicInteger(from);
    Runnable operator =
        () -> {
          try (Session session = coordinators.session()) {
            for (int number = next.getAndIncrement();
                number < to;
                number = next.getAndIncrement()) {
              work.accept(session, number);
            }
          }
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(OPERATORS)) {
      Stream.generate(() -> CompletableFuture.runAsync(operator, threads))
          .limit(OPERATORS)
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @Override
  public void close() {
    hosts().forEach(ModelledHost::close);
    vertx.close().await();
  }
}
