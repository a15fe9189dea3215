package io.quorate.agent.converge;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorate.agent.etcd.RealReleases;
import io.quorate.agent.etcd.TestSigner;
import io.quorate.agent.host.CrashPoints;
import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.HostProcesses.Signal;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.LinuxHost;
import io.quorate.agent.host.OtherUser;
import io.quorate.agent.operate.FixedDisks;
import io.quorate.agent.operate.Uploads;
import io.quorate.agent.reconcile.HostMeasures;
import io.quorate.agent.service.ServiceManager;
import io.quorate.agent.service.SupervisedManager;
import io.quorate.common.error.Code;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.wire.WireMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The agent in this process with real files and a real etcd. The test plays the coordinator. */
final class RealEtcdAgent implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  final Path root;
  final LinuxHost host = new LinuxHost(CrashPoints.NONE, InstantSource.system());
  final Layout layout;
  final RealReleases releases;
  final TestSigner signer;
  private final InstantSource clock;
  private final UnaryOperator<ServiceManager> around;
  private final Semaphore changes = new Semaphore(0);
  private ThreadedHostAgent agent;
  private long generation;
  private List<MemberConfig> members = List.of();

  RealEtcdAgent(Path root, RealReleases releases, TestSigner signer) throws IOException {
    this(root, releases, signer, InstantSource.system(), services -> services);
  }

  /**
   * @param around may put something between the agent and its service manager
   */
  RealEtcdAgent(
      Path root,
      RealReleases releases,
      TestSigner signer,
      InstantSource clock,
      UnaryOperator<ServiceManager> around)
      throws IOException {
    this.clock = clock;
    this.around = around;
    this.root = root;
    this.layout = OtherUser.layout(root, OtherUser.isRoot() ? OtherUser.name() : "");
    letPass(root);
    this.releases = releases;
    this.signer = signer;
    this.agent = begin();
  }

  /** The user who runs etcd's programs must get through the test's own closed directory. */
  private static void letPass(Path directory) throws IOException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    Files.createDirectories(directory);
    for (Path way = directory;
        way != null && way.startsWith(temporary) && !way.equals(temporary);
        way = way.getParent()) {
      Set<PosixFilePermission> access = EnumSet.copyOf(Files.getPosixFilePermissions(way));
      if (access.add(PosixFilePermission.OTHERS_EXECUTE)) {
        Files.setPosixFilePermissions(way, access);
      }
    }
  }

  private ThreadedHostAgent begin() throws IOException {
    ThreadedHostAgent begun =
        ThreadedHostAgent.start(
            new ThreadedHostAgent.Dependencies(
                host,
                layout,
                around.apply(new SupervisedManager(host, layout, clock)),
                new ThreadedHostAgent.CoordinatorServices(releases, uploads(), signer),
                measures(),
                new FixedDisks(),
                clock));
    begun.onReportChange(changes::release);
    return begun;
  }

  /** As an upgrade of the agent, or a kill of it, would. */
  void restartAgent() throws IOException {
    agent.closeAndWait();
    agent = begin();
    generation = agent.generation();
  }

  ThreadedHostAgent agent() {
    return agent;
  }

  void want(MemberConfig... wanted) {
    members = List.of(wanted);
    generation++;
    agent.applyHostConfig(WireMapper.unsigned(new HostConfig(1, generation, members, 2)));
  }

  /** Waits until every member matches the newest host configuration. */
  HostReport.Member converged() {
    return await("convergence", this::isConverged);
  }

  boolean isConverged(HostReport report) {
    return report.members().size() == members.size()
        && report.members().stream().allMatch(it -> it.converged() >= generation);
  }

  /** Other problems may come first: the agent can look at a directory while a test moves it. */
  HostReport.Member awaitProblem(Code code) {
    return await(
        code.name(),
        report ->
            report.members().getFirst().problems().stream()
                .anyMatch(problem -> problem.code() == code));
  }

  HostReport.Member await(String what, Predicate<HostReport> condition) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Optional<HostReport> report = agent.report().filter(condition);
    while (report.isEmpty()) {
      if (System.nanoTime() > deadline) {
        fail("waited in vain for " + what + ": " + agent.report());
      }
      try {
        changes.tryAcquire(100, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        fail("interrupted");
      }
      report = agent.report().filter(condition);
    }
    return report.get().members().getFirst();
  }

  OperationOutcome operate(String id, Operation.Task task) throws Exception {
    CompletableFuture<OperationOutcome> outcome = new CompletableFuture<>();
    Instant expires = InstantSource.system().instant().plusSeconds(120);
    agent.runOperation(new Operation(id, 1, expires, task), outcome::complete);
    return outcome.get(120, TimeUnit.SECONDS);
  }

  String etcdctl(MemberConfig member, String... arguments) throws IOException {
    CommandResult finished = tryEtcdctl(member, arguments);
    assertTrue(finished.succeeded(), finished.toString());
    return finished.output();
  }

  /** Runs etcdctl of the release that the member runs, under the agent's certificate. */
  CommandResult tryEtcdctl(MemberConfig member, String... arguments) throws IOException {
    Path tls = layout.tls(member.id().cluster());
    List<String> all = new ArrayList<>();
    all.add(layout.release(member.id().cluster()).resolve("etcdctl").toString());
    all.add("--endpoints=" + member.endpoints().clientUrl());
    all.add("--cacert=" + tls.resolve("client-ca.crt"));
    all.add("--cert=" + tls.resolve("agent.crt"));
    all.add("--key=" + tls.resolve("agent.key"));
    all.add("--command-timeout=60s");
    all.addAll(List.of(arguments));
    return host.run(new Command(all, Map.of("ETCDCTL_API", "3"), Duration.ofSeconds(70)));
  }

  Path uploaded(String operationId) {
    return root.resolve("uploads").resolve(operationId);
  }

  private Uploads uploads() {
    return (operationId, content) -> {
      Files.createDirectories(root.resolve("uploads"));
      try (InputStream in = content.open(0)) {
        Files.copy(in, uploaded(operationId));
      }
    };
  }

  private static HostMeasures measures() {
    return new HostMeasures() {
      @Override
      public List<HostReport.Disk> disks(List<MemberConfig> members) {
        return List.of();
      }

      @Override
      public HostReport.Load load() {
        return new HostReport.Load(0, 0, 0);
      }
    };
  }

  /** The processes that this agent has started and that still run, found by their mark. */
  List<Long> processes() throws IOException {
    List<Long> found = new ArrayList<>();
    for (long pid : host.processes()) {
      String mark = host.environment(pid).getOrDefault(SupervisedManager.MARK, "");
      if (mark.startsWith(root.toString()) && host.process(pid).isPresent()) {
        found.add(pid);
      }
    }
    return found;
  }

  /** Ends what this agent has started, and only that. */
  @Override
  public void close() throws IOException {
    agent.closeAndWait();
    for (long pid : processes()) {
      var process = host.process(pid);
      if (process.isPresent()) {
        host.signal(process.get(), Signal.KILL);
        // A process that is still ending may write into the directory that the test removes.
        while (host.process(pid).equals(process)) {
          LockSupport.parkNanos(1_000_000);
        }
      }
    }
  }
}
