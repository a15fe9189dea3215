package io.quorate.common.testing;

import io.quorate.common.error.Code;
import io.quorate.common.model.AgentPackage;
import io.quorate.common.model.AgentVersion;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.ForeignMember;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Http;
import io.quorate.common.model.KeySpace;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.Release;
import io.quorate.common.model.Seed;
import io.quorate.common.model.Setting;
import io.quorate.common.model.SnapshotContent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Any record of the model, from a seed: what a test does with it must hold for all of them. */
public final class RandomRecords {
  private static final String[] TEXTS = {
    "", "a", "etcd", "with space", "ümläut ☃", "line\nbreak", "x".repeat(300)
  };

  private final Random random;

  public RandomRecords(long seed) {
    random = new Random(seed);
  }

  public HostConfig hostConfig() {
    return new HostConfig(number(), number(), list(this::memberConfig), random.nextInt(1, 9));
  }

  /** A document of exactly one member. */
  public HostConfig memberConfigDocument() {
    return new HostConfig(number(), number(), List.of(memberConfig()), 3);
  }

  public MemberConfig memberConfig() {
    return new MemberConfig(
        id(),
        new MemberConfig.Endpoints(
            pick("10.0.0.1", "fd00::7"),
            port(),
            port(),
            random.nextBoolean()
                ? Optional.empty()
                : Optional.of(
                    new Http(random.nextBoolean(), random.nextBoolean(), random.nextBoolean()))),
        new MemberConfig.Directories(text(), text()),
        new MemberConfig.Releases(release(), list(this::release)),
        map(this::setting),
        new MemberConfig.Data(text(), seed(), list(this::text)),
        new MemberConfig.Formation(map(this::text), random.nextBoolean(), text()),
        new MemberConfig.Certificates(
            list(this::text),
            pick("ecdsa-p256", "rsa-3072"),
            seconds(),
            number(),
            random.nextBoolean()
                ? Optional.empty()
                : Optional.of(new MemberConfig.TrustedAuthorities(trust(), trust()))),
        new MemberConfig.Conduct(
            pick(MemberConfig.Run.values()),
            number(),
            pick(MemberConfig.Drift.values()),
            map(this::text),
            random.nextBoolean() ? Optional.empty() : Optional.of("accepted by " + text()),
            pick(MemberConfig.AfterPowerLoss.values()),
            random.nextBoolean() ? Optional.empty() : Optional.of(formerUnit())));
  }

  private MemberConfig.Trust trust() {
    int oldest = random.nextInt(9);
    return new MemberConfig.Trust(oldest, oldest + 1, oldest + random.nextInt(2));
  }

  private FormerUnit formerUnit() {
    return new FormerUnit(
        text(),
        text(),
        version(),
        new MemberConfig.Directories(text(), text()),
        text(),
        random.nextBoolean(),
        map(this::text),
        random.nextBoolean(),
        map(this::text),
        new FormerUnit.Authorities(text(), text()));
  }

  public Operation operation() {
    return new Operation(name(), number(), instant(), task());
  }

  public OperationOutcome outcome() {
    return new OperationOutcome(name(), number(), result());
  }

  private OperationOutcome.Result result() {
    return switch (random.nextInt(13)) {
      case 0 ->
          new OperationOutcome.SavedSnapshot(
              "ab".repeat(32), number(), version(), snapshotContent());
      case 1 -> new OperationOutcome.ExportedData("ab".repeat(32), number());
      case 2 -> new OperationOutcome.DrilledSnapshot(number(), optional(this::keySpace), seconds());
      case 3 -> new OperationOutcome.CheckedHost(list(this::hostCheck));
      case 4 -> new OperationOutcome.LogText(text());
      case 5 -> new OperationOutcome.UpgradedAgent(agentVersion());
      case 6 -> new OperationOutcome.FoundProcesses(list(this::foundEtcd));
      case 7 -> new OperationOutcome.RestartedUnit(text());
      case 8 ->
          new OperationOutcome.DiskReadings(
              list(
                  () ->
                      new OperationOutcome.DiskReading(
                          disk(), text(), optional(this::seconds), list(() -> disk().fsync()))));
      case 9 -> new OperationOutcome.ProbedDisk(disk().fsync());
      case 10 -> new OperationOutcome.ClosedPorts(list(() -> new Operation.Port(text(), port())));
      case 11 ->
          new OperationOutcome.TriedPorts(
              list(
                  () ->
                      new OperationOutcome.PortAttempt(
                          new Operation.Port(text(), port()),
                          pick(OperationOutcome.Reach.values()))));
      default -> new OperationOutcome.Failed(pick(Code.values()), text(), text());
    };
  }

  private FoundEtcd foundEtcd() {
    return new FoundEtcd(
        new FoundEtcd.Launch(number(), instant(), text(), text(), text(), text()),
        map(this::text),
        list(() -> new FoundEtcd.Certificate(text(), text(), text(), instant(), text())),
        optional(
            () ->
                new FoundEtcd.Answer(
                    text(),
                    text(),
                    text(),
                    text(),
                    list(
                        () ->
                            new FoundEtcd.Member(
                                text(),
                                text(),
                                random.nextBoolean(),
                                list(this::text),
                                list(this::text))),
                    list(this::text))),
        text());
  }

  private OperationOutcome.HostCheck hostCheck() {
    return new OperationOutcome.HostCheck(
        name(),
        pick(OperationOutcome.Verdict.values()),
        optional(() -> pick(Code.values())),
        text());
  }

  public HostFacts hostFacts() {
    return new HostFacts(
        text(), text(), "amd64", random.nextInt(1, 512), number(), "systemd", list(this::text));
  }

  public HostReport hostReport() {
    return new HostReport(
        number(),
        instant(),
        number(),
        number(),
        list(this::member),
        list(this::disk),
        new HostReport.Load(random.nextDouble(), number(), number()),
        list(
            () ->
                new HostReport.UnpackedRelease(version(), pick("amd64", "arm64"), text(), text())),
        list(() -> ClusterName.of(pick("prod", "web"))));
  }

  private HostReport.Member member() {
    return new HostReport.Member(
        id(),
        number(),
        new HostReport.DataState(text(), text(), text(), list(this::text)),
        new HostReport.Unit(
            pick(HostReport.UnitState.values()),
            random.nextBoolean(),
            random.nextInt(0, 9),
            new HostReport.Running(number(), instant(), text(), text(), text()),
            new HostReport.Failure(random.nextInt(-9, 256), list(this::text))),
        new HostReport.Ready(list(this::text), random.nextBoolean()),
        list(() -> new HostReport.Trouble(pick(Code.values()), text(), text(), instant())),
        list(() -> new HostReport.Certificate(text(), text(), instant())),
        list(() -> new HostReport.DriftFound(text(), text(), instant(), random.nextBoolean())),
        text());
  }

  private HostReport.Disk disk() {
    return new HostReport.Disk(
        ClusterName.of(name()),
        pick("data", "wal"),
        text(),
        new HostReport.Space(text(), text(), number(), number(), number()),
        new HostReport.Rates(random.nextDouble(), random.nextDouble(), random.nextDouble()),
        new HostReport.Fsync(
            random.nextInt(0, 999),
            number(),
            number(),
            number(),
            number(),
            new HostReport.Histogram(list(this::number), number())));
  }

  private Operation.Task task() {
    return switch (random.nextInt(14)) {
      case 0 -> new Operation.SaveSnapshot(id());
      case 1 -> new Operation.ExportData(id(), text());
      case 2 ->
          new Operation.DrillSnapshot(
              ClusterName.of(name()), text(), number(), release(), snapshotContent());
      case 4 ->
          new Operation.SalvageData(
              text(), random.nextBoolean() ? Optional.of("/wal") : Optional.empty(), release());
      case 3 -> new Operation.CheckHost(list(this::memberConfig));
      case 5 -> new Operation.UpgradeAgent(agentVersion(), list(this::agentPackage));
      case 6 -> new Operation.FindEtcd(list(this::text));
      case 8 -> new Operation.InspectHost(optional(this::text), number());
      case 9 -> new Operation.ReadDisks();
      case 10 -> new Operation.ProbeDisk(text(), port());
      case 11 ->
          new Operation.OpenPorts(
              ClusterName.of(name()), list(() -> new Operation.Port(text(), port())));
      case 12 -> new Operation.TryPorts(list(() -> new Operation.Port(text(), port())));
      case 7 ->
          new Operation.ReplaceCertificates(
              text(), map(this::text), map(this::text), random.nextBoolean());
      default ->
          new Operation.ReadLog(
              ClusterName.of(name()),
              random.nextInt(1, 999),
              optional(() -> new ForeignMember(ClusterName.of(name()), text(), text(), text())),
              optional(this::instant));
    };
  }

  private AgentPackage agentPackage() {
    return new AgentPackage(
        pick(AgentPackage.Format.values()),
        agentVersion(),
        pick("amd64", "arm64"),
        text(),
        number(),
        text());
  }

  private AgentVersion agentVersion() {
    return new AgentVersion(
        random.nextInt(9), random.nextInt(40), random.nextInt(9), random.nextBoolean());
  }

  private SnapshotContent snapshotContent() {
    return new SnapshotContent(number(), number(), number(), optional(this::keySpace));
  }

  private KeySpace keySpace() {
    return new KeySpace(number(), number(), number());
  }

  private Seed seed() {
    return switch (random.nextInt(4)) {
      case 0 -> new Seed.Empty();
      case 1 ->
          new Seed.Snapshot(text(), number(), number(), random.nextBoolean(), random.nextBoolean());
      case 2 -> new Seed.Copy(text(), number());
      default -> new Seed.Forced(text());
    };
  }

  private Setting setting() {
    return switch (random.nextInt(4)) {
      case 0 -> new Setting.Text(text());
      case 1 -> new Setting.Whole(random.nextLong());
      case 2 -> new Setting.Truth(random.nextBoolean());
      default -> new Setting.Span(Duration.ofNanos(number()));
    };
  }

  public MemberConfig.Id id() {
    return new MemberConfig.Id(ClusterName.of(name()), MemberName.of(name()));
  }

  private Release release() {
    return new Release(version(), pick("amd64", "arm64"), text(), number());
  }

  private EtcdVersion version() {
    return new EtcdVersion(3, random.nextInt(4, 8), random.nextInt(40));
  }

  private String name() {
    return "n" + Integer.toString(random.nextInt(1_000_000), 36);
  }

  private String text() {
    return pick(TEXTS);
  }

  private int port() {
    return random.nextInt(1, 65536);
  }

  private long number() {
    return random.nextLong(Long.MAX_VALUE);
  }

  private Duration seconds() {
    return Duration.ofSeconds(random.nextInt(1, 1_000_000_000));
  }

  private Instant instant() {
    return Instant.ofEpochMilli(random.nextLong(4_000_000_000_000L));
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private <T> Optional<T> optional(Supplier<T> value) {
    return random.nextBoolean() ? Optional.of(value.get()) : Optional.empty();
  }

  private <T> List<T> list(Supplier<T> each) {
    List<T> all = new ArrayList<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      all.add(each.get());
    }
    return all;
  }

  private <T> SortedMap<String, T> map(Supplier<T> each) {
    SortedMap<String, T> all = new TreeMap<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      all.put(name(), each.get());
    }
    return all;
  }
}
