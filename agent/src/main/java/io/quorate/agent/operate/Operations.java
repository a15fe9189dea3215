package io.quorate.agent.operate;

import io.quorate.agent.discover.EtcdFinder;
import io.quorate.agent.discover.ForeignMembers;
import io.quorate.agent.host.Host;
import io.quorate.agent.host.HostProcesses.ProcessFacts;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.Sha256;
import io.quorate.agent.release.Downloads;
import io.quorate.agent.release.InstalledAgent;
import io.quorate.agent.release.ReleaseStore;
import io.quorate.agent.service.ServiceManager;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Runs operations. Heavy operations (snapshots, exports, drills, salvages, upgrades of the agent)
 * run one after the other, so that the host never has the load of two of them. The others run
 * immediately.
 */
public final class Operations {
  /** The newest part of a log. More would not fit into a message. */
  private static final int LONGEST_LOG = 300_000;

  private static final int READERS = 4;
  private static final int MOST_APPENDS = 100_000;
  private static final Duration LONGEST_PROBE = Duration.ofMinutes(1);

  private final Tools tools;
  private final Disks disks;
  private final PortTester ports;
  private final Supplier<Optional<HostConfig>> document;
  private final InstantSource clock;
  private final AgentUpgrader upgrader;
  private final ForeignMembers foreignMembers;
  private final ReentrantLock heavy = new ReentrantLock();
  private final Semaphore readers = new Semaphore(READERS);

  /** The parts of the agent that operations use. */
  public record Tools(
      Host host,
      Layout layout,
      ReleaseStore releases,
      Downloads downloads,
      ServiceManager services,
      Uploads uploads,
      MemberChanges changes) {}

  public Operations(
      Tools tools, Disks disks, Supplier<Optional<HostConfig>> document, InstantSource clock) {
    this.tools = tools;
    this.disks = disks;
    this.ports = new PortTester(tools.host);
    this.document = document;
    this.clock = clock;
    this.upgrader = new AgentUpgrader(tools, InstalledAgent.version());
    this.foreignMembers = new ForeignMembers(tools.host);
  }

  public ForeignMembers foreignMembers() {
    return foreignMembers;
  }

  /** Runs an operation and returns when it has ended. Throws the problem if the operation fails. */
  public OperationOutcome perform(Operation operation) {
    try {
      OperationOutcome.Result result =
          switch (operation.task()) {
            case Operation.SaveSnapshot save ->
                alone(
                    () ->
                        new SnapshotSaver(tools)
                            .perform(operation.id(), member(save.member()), scratch(operation)));
            case Operation.ExportData export ->
                alone(
                    () ->
                        new DataExporter(tools)
                            .perform(
                                operation.id(),
                                member(export.member()),
                                export.lineage(),
                                scratch(operation)));
            case Operation.DrillSnapshot drill ->
                alone(() -> new SnapshotDriller(tools, clock).perform(drill, scratch(operation)));
            case Operation.SalvageData salvage ->
                alone(
                    () ->
                        new DataSalvager(tools)
                            .perform(operation.id(), salvage, scratch(operation)));
            case Operation.CheckHost check -> {
              check.members().forEach(member -> ports.close(member.id().cluster()));
              yield new HostChecker(tools, document.get()).perform(check.members());
            }
            case Operation.InspectHost inspect ->
                new SystemChecker(tools.host, disks, tools.services.kind().equals("systemd"))
                    .perform(inspect, inspect.directory().map(this::rooted));
            case Operation.ReadDisks read ->
                limited(() -> new OperationOutcome.DiskReadings(disks.readings()));
            case Operation.ProbeDisk probe ->
                new OperationOutcome.ProbedDisk(
                    disks.measure(
                        rooted(probe.directory()),
                        Math.clamp(probe.appends(), 1, MOST_APPENDS),
                        LONGEST_PROBE));
            case Operation.OpenPorts open ->
                ports.open(open, document.get().map(HostConfig::members).orElse(List.of()));
            case Operation.TryPorts attempt -> ports.tryAll(attempt.ports());
            case Operation.ReadLog read -> limited(() -> readLog(read));
            case Operation.UpgradeAgent upgrade ->
                alone(
                    () -> {
                      requireInTime(operation);
                      return upgrader.perform(operation.id(), upgrade);
                    });
            case Operation.FindEtcd find -> findEtcd(find);
            case Operation.ReplaceCertificates replace ->
                alone(() -> new CertificateReplacer(tools, clock).perform(replace));
          };
      return new OperationOutcome(operation.id(), operation.epoch(), result);
    } catch (IOException e) {
      throw failed(operation, e);
    }
  }

  /** It may have waited for another operation. Nobody expects an upgrade any more then. */
  private void requireInTime(Operation operation) {
    if (clock.instant().isAfter(operation.expires())) {
      throw Problem.of(Code.Q2003, "the operation expired at " + operation.expires()).asException();
    }
  }

  private static RuntimeException failed(Operation operation, IOException e) {
    Code code =
        switch (operation.task()) {
          case Operation.SaveSnapshot save -> Code.Q3504;
          case Operation.ExportData export -> Code.Q3602;
          case Operation.DrillSnapshot drill -> Code.Q3505;
          case Operation.SalvageData salvage -> Code.Q3510;

          case Operation.UpgradeAgent upgrade -> Code.Q2032;

          case Operation.ReplaceCertificates replace -> Code.Q2017;
          default -> Code.Q2020;
        };
    return Problem.of(code, "the operation failed on the host: " + e.getMessage()).asException();
  }

  /**
   * Removes the scratch files of an operation. Call this only after the outcome has been stored
   * durably, because an operation that is run again continues with these files.
   */
  public void cleanUp(Operation operation) throws IOException {
    tools.host.removeTree(scratch(operation));
    upgrader.cleanUp(operation.id());
  }

  private interface Body {
    OperationOutcome.Result run() throws IOException;
  }

  private OperationOutcome.Result alone(Body body) throws IOException {
    heavy.lock();
    try {
      tools.host.makeDirectory(tools.layout.scratch(), tools.layout.passage());
      return body.run();
    } finally {
      heavy.unlock();
    }
  }

  /** For what every viewer may ask for, as often as they like. */
  private OperationOutcome.Result limited(Body body) throws IOException {
    if (!readers.tryAcquire()) {
      throw Problem.of(
              Code.Q1316,
              "the agent is answering %d other such questions".formatted(READERS),
              "try again")
          .asException();
    }
    try {
      return body.run();
    } finally {
      readers.release();
    }
  }

  private Path scratch(Operation operation) {
    // The id is a text from the coordinator. It may contain characters that do not belong in a
    // path.
    return tools.layout.scratch().resolve(Sha256.of(operation.id()).substring(0, 24));
  }

  private Path rooted(String directory) {
    if (!directory.startsWith("/") || directory.indexOf(0) >= 0) {
      throw Problem.of(Code.Q1306, "a directory must have an absolute path").asException();
    }
    return tools.layout.rooted(Path.of(directory).normalize());
  }

  private MemberConfig member(MemberConfig.Id id) {
    return document
        .get()
        .flatMap(it -> it.member(id))
        .orElseThrow(
            () ->
                Problem.of(Code.Q2002, "this host has no member " + id)
                    .withRemedy("it may have moved: quorate member list " + id.cluster())
                    .asException());
  }

  private OperationOutcome.FoundProcesses findEtcd(Operation.FindEtcd find) throws IOException {
    Set<ProcessFacts> managed = new HashSet<>();
    for (MemberConfig member : document.get().map(HostConfig::members).orElse(List.of())) {
      tools.services.state(member.id().cluster()).process().ifPresent(managed::add);
      Optional<FormerUnit> former = member.conduct().formerUnit();
      if (former.isPresent()) {
        tools.services.formerUnits().state(former.get().name()).process().ifPresent(managed::add);
      }
    }
    return new OperationOutcome.FoundProcesses(
        new EtcdFinder(tools.host, new HashSet<>(find.settings()), managed::contains).find());
  }

  private OperationOutcome.LogText readLog(Operation.ReadLog read) throws IOException {
    int most = Math.clamp(read.lines(), 1, 10_000);
    List<String> lines =
        read.foreign().isPresent()
            ? foreignMembers.lastLines(read.foreign().get(), most, read.since().isPresent())
            : read.since().isPresent()
                ? tools.services.linesSince(read.cluster(), read.since().get(), most)
                : tools.services.lastLines(read.cluster(), most);
    String text = String.join("\n", lines);
    return new OperationOutcome.LogText(
        text.length() > LONGEST_LOG
            ? text.substring(
                Math.max(
                    text.length() - LONGEST_LOG,
                    text.indexOf('\n', text.length() - LONGEST_LOG) + 1))
            : text);
  }
}
