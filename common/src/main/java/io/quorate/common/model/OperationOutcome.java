package io.quorate.common.model;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The result of an operation, or the reason why it failed. */
public record OperationOutcome(String operationId, long epoch, Result result) {

  /** Each kind of operation has its own kind of result. Any of them can fail. */
  public sealed interface Result {}

  /**
   * @param remedy empty if the host knows none
   */
  public record Failed(Code code, String sentence, String remedy) implements Result {
    private static final int LONGEST = 4000;

    public Failed {
      // A sentence can contain the last line of a program's output, of any length.
      sentence = sentence.length() > LONGEST ? sentence.substring(0, LONGEST) + "…" : sentence;
    }

    public static Failed of(Problem problem) {
      return new Failed(problem.code(), problem.sentence(), problem.remedy());
    }
  }

  /**
   * The result of {@link Operation.SaveSnapshot} and {@link Operation.SalvageData}.
   *
   * @param sha256 of the uploaded file
   * @param version of the etcd that saved it
   */
  public record SavedSnapshot(
      String sha256, long size, EtcdVersion version, SnapshotContent content) implements Result {}

  /**
   * @param sha256 of the uploaded file
   */
  public record ExportedData(String sha256, long size) implements Result {}

  /**
   * @param keySpace what the restored etcd answered
   */
  public record DrilledSnapshot(long revision, Optional<KeySpace> keySpace, Duration took)
      implements Result {}

  public record CheckedHost(List<HostCheck> checks) implements Result {
    public CheckedHost {
      checks = List.copyOf(checks);
    }
  }

  /** One check of a host. The code says what is wrong, if anything is. */
  public record HostCheck(String name, Verdict verdict, Optional<Code> code, String detail) {
    /** The check whether Quorate can manage a member that was set up without it. */
    public static final String FORMER_UNIT = "member.unit";
  }

  public enum Verdict {
    PASS,
    WARN,
    FAIL
  }

  public record LogText(String text) implements Result {}

  /** The result of {@link Operation.UpgradeAgent}: the version that runs now. */
  public record UpgradedAgent(AgentVersion version) implements Result {}

  /** The result of {@link Operation.FindEtcd}. */
  public record FoundProcesses(List<FoundEtcd> processes) implements Result {
    public FoundProcesses {
      processes = List.copyOf(processes);
    }
  }

  /**
   * The result of {@link Operation.ReplaceCertificates}.
   *
   * @param unit that was restarted
   */
  public record RestartedUnit(String unit) implements Result {}

  /** The result of {@link Operation.ReadDisks}. */
  public record DiskReadings(List<DiskReading> disks) implements Result {
    public DiskReadings {
      disks = List.copyOf(disks);
    }
  }

  /**
   * @param kind {@code ssd} or {@code rotating}, as the kernel says; empty if it is unknown
   * @param writeLatency the mean of the device's writes in the last seconds; empty if there were
   *     none
   * @param recentSyncs of the last minute, ten minutes and hour, each with its own histogram; empty
   *     if syncs are not measured in this directory
   */
  public record DiskReading(
      HostReport.Disk disk,
      String kind,
      Optional<Duration> writeLatency,
      List<HostReport.Fsync> recentSyncs) {
    public static final List<Duration> SPANS =
        List.of(Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofHours(1));

    public DiskReading {
      recentSyncs = List.copyOf(recentSyncs);
    }
  }

  /** The result of {@link Operation.ProbeDisk}. */
  public record ProbedDisk(HostReport.Fsync syncs) implements Result {}

  /** The result of {@link Operation.OpenPorts}: the ports that had been open until then. */
  public record ClosedPorts(List<Operation.Port> ports) implements Result {
    public ClosedPorts {
      ports = List.copyOf(ports);
    }
  }

  /** The result of {@link Operation.TryPorts}, in the order of its ports. */
  public record TriedPorts(List<PortAttempt> attempts) implements Result {
    public TriedPorts {
      attempts = List.copyOf(attempts);
    }
  }

  public record PortAttempt(Operation.Port port, Reach reach) {}

  public enum Reach {
    CONNECTED,
    UNKNOWN_NAME,
    /** The other host, a firewall or a router has answered with an error. */
    REJECTED,
    NO_ANSWER
  }

  public static OperationOutcome failed(Operation operation, Problem problem) {
    return new OperationOutcome(operation.id(), operation.epoch(), Failed.of(problem));
  }

  public boolean succeeded() {
    return failure().isEmpty();
  }

  public Optional<Failed> failure() {
    return result instanceof Failed failed ? Optional.of(failed) : Optional.empty();
  }

  /** The digest of the file that the host has uploaded; empty if there is none. */
  public Optional<String> sha256() {
    return switch (result) {
      case SavedSnapshot saved -> Optional.of(saved.sha256);
      case ExportedData exported -> Optional.of(exported.sha256);
      default -> Optional.empty();
    };
  }
}
