package io.quorate.common.model;

import io.quorate.common.error.Code;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state of a host as its agent has observed it. It says what is there, not what the host was
 * told to run.
 *
 * @param clock the host's own time
 * @param epoch the highest epoch that the host has stored
 * @param generation the highest generation that the host has stored
 * @param releases the releases that are unpacked on the host
 * @param healthyClusters the clusters whose member on this host has passed etcd's own health check.
 *     This only decides when the coordinator observes them, never what it does
 */
public record HostReport(
    long sequence,
    Instant clock,
    long epoch,
    long generation,
    List<Member> members,
    List<Disk> disks,
    Load load,
    List<UnpackedRelease> releases,
    List<ClusterName> healthyClusters) {
  public HostReport {
    members = List.copyOf(members);
    disks = List.copyOf(disks);
    releases = List.copyOf(releases);
    healthyClusters = List.copyOf(healthyClusters);
  }

  public Optional<Member> member(MemberConfig.Id id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /**
   * The load of the host's processors, its available memory, and the memory that the agent uses.
   */
  public record Load(double cpuRatio, long memoryAvailableBytes, long agentResidentBytes) {}

  /**
   * A release on the host.
   *
   * @param sha256 of the archive
   * @param etcdSha256 of the executable {@code etcd}
   */
  public record UnpackedRelease(
      EtcdVersion version, String architecture, String sha256, String etcdSha256) {}

  /**
   * The state of one member.
   *
   * @param converged the generation of the newest host configuration that the member has fully
   *     matched
   * @param problems why the member does not match its configuration yet, and notices
   * @param activity what the agent is doing for the member at the moment; empty if nothing
   */
  public record Member(
      MemberConfig.Id id,
      long converged,
      DataState data,
      Unit unit,
      Ready ready,
      List<Trouble> problems,
      List<Certificate> certificates,
      List<DriftFound> drifts,
      String activity) {
    private static final Set<Code> NOTICES = Set.of(Code.Q2029, Code.Q2033);

    public Member {
      problems = List.copyOf(problems);
      certificates = List.copyOf(certificates);
      drifts = List.copyOf(drifts);
    }

    /** The problems that keep the member from matching its configuration, without notices. */
    public List<Trouble> obstacles() {
      return problems.stream().filter(t -> !NOTICES.contains(t.code())).toList();
    }
  }

  /**
   * The data of a member on this host.
   *
   * @param lineage from the stamp of the data; empty if there is no data that is ready to use
   * @param clusterId in hexadecimal; empty if unknown
   * @param memberId in hexadecimal; empty if unknown
   * @param setAside the directories with data that was set aside
   */
  public record DataState(
      String lineage, String clusterId, String memberId, List<String> setAside) {
    public DataState {
      setAside = List.copyOf(setAside);
    }
  }

  /**
   * What is ready for the member's next start.
   *
   * @param stagedReleases the SHA-256 of each archive whose release is unpacked
   * @param certificates true if the member has all certificates that its configuration asks for
   */
  public record Ready(List<String> stagedReleases, boolean certificates) {
    public Ready {
      stagedReleases = List.copyOf(stagedReleases);
    }
  }

  public enum UnitState {
    ABSENT,
    STOPPED,
    STARTING,
    RUNNING,
    STOPPING,
    FAILED
  }

  /**
   * The member's service.
   *
   * @param running the current process of etcd
   * @param failure how etcd ended the last time
   */
  public record Unit(
      UnitState state, boolean enabled, int restarts, Running running, Failure failure) {}

  /**
   * A process of etcd. If none is running, {@code pid} is 0 and all texts are empty.
   *
   * @param executableSha256 of the executable that the process runs. The file on the disk may have
   *     been replaced since the start
   * @param fingerprint the {@link MemberConfig#fingerprint()} with which the process was started
   */
  public record Running(
      long pid,
      Instant started,
      String executableSha256,
      String executableVersion,
      String fingerprint) {
    /** The fingerprint of a process that Quorate has not started. */
    public static final String FORMER_UNIT = "former-unit";

    public static Running none() {
      return new Running(0, Instant.EPOCH, "", "", "");
    }

    public Running withFingerprint(String other) {
      return new Running(pid, started, executableSha256, executableVersion, other);
    }

    /** True if the member still runs in the unit that it had before Quorate. */
    public boolean isInFormerUnit() {
      return fingerprint.equals(FORMER_UNIT);
    }
  }

  /**
   * How etcd ended the last time.
   *
   * @param lastLines the last lines of its log; empty while etcd runs without failure
   */
  public record Failure(int exitCode, List<String> lastLines) {
    private static final Pattern FATAL =
        Pattern.compile("\"level\":\"(fatal|panic)\"|^panic: |^fatal error: ");
    private static final Pattern MESSAGE = text("msg");
    private static final Pattern ERROR = text("error");
    private static final int LONG = 300;

    public Failure {
      lastLines = List.copyOf(lastLines);
    }

    private static Pattern text(String key) {
      return Pattern.compile("\"" + key + "\":\"((?:[^\"\\\\]|\\\\.)*)\"");
    }

    /**
     * Returns the reason for the end, as far as etcd has logged it: the message and the error of
     * the last fatal line, or of the last line if no line is fatal. Returns an empty text if there
     * are no lines.
     */
    public String lastWords() {
      if (lastLines.isEmpty()) {
        return "";
      }
      String line =
          lastLines.reversed().stream()
              .filter(l -> FATAL.matcher(l).find())
              .findFirst()
              .orElse(lastLines.getLast());
      Matcher message = MESSAGE.matcher(line);
      Matcher error = ERROR.matcher(line);
      String words = message.find() ? message.group(1) : line;
      words = error.find() && !words.equals(line) ? words + ": " + error.group(1) : words;
      String plain = words.replaceAll("\\p{Cntrl}", "?");
      return plain.length() > LONG ? plain.substring(0, LONG) + "…" : plain;
    }

    public static Failure none() {
      return new Failure(0, List.of());
    }
  }

  public record Trouble(Code code, String sentence, String remedy, Instant since) {}

  public record DriftFound(String what, String found, Instant since, boolean repaired) {}

  public record Certificate(String use, String serial, Instant notAfter) {}

  public record Disk(
      ClusterName cluster, String purpose, String path, Space space, Rates rates, Fsync fsync) {
    /**
     * The purpose of the directory in which an agent makes copies of a member's data. etcd itself
     * does not use this directory.
     */
    public static final String SCRATCH = "scratch";

    /** False if the agent could not query the file system. Its total space is then 0. */
    public boolean measured() {
      return space.totalBytes() > 0;
    }
  }

  /**
   * The space in a file system.
   *
   * @param device empty if it is unknown; the {@link Rates} are 0 then
   * @param freeInodes -1 if the number is unknown, or if the file system creates inodes as needed
   */
  public record Space(
      String fileSystem, String device, long totalBytes, long freeBytes, long freeInodes) {}

  public record Rates(double readBytesPerSecond, double writtenBytesPerSecond, double busyRatio) {}

  /**
   * How long small synced appends take in this file system, in microseconds. All values but {@code
   * all} are about the last minute.
   *
   * @param all all appends since the agent started
   */
  public record Fsync(
      int samples, long p50Micros, long p90Micros, long p99Micros, long maxMicros, Histogram all) {
    /** Without the appends before the last minute. */
    public Fsync(int samples, long p50Micros, long p90Micros, long p99Micros, long maxMicros) {
      this(samples, p50Micros, p90Micros, p99Micros, maxMicros, Histogram.none());
    }

    public static Fsync none() {
      return new Fsync(0, 0, 0, 0, 0);
    }

    public Fsync withAll(Histogram other) {
      return new Fsync(samples, p50Micros, p90Micros, p99Micros, maxMicros, other);
    }
  }

  /**
   * Counts durations in intervals. The first count is for durations up to the first bound, the
   * second for those up to the second bound, and so on. The last count is for durations above the
   * last bound. The list is empty if nothing was counted.
   */
  public record Histogram(List<Long> counts, long sumMicros) {
    /** The upper bounds of the intervals: 1 ms, 2 ms, 4 ms and so on, up to 1024 ms. */
    public static final List<Long> BOUNDS_MICROS =
        Stream.iterate(1_000L, bound -> bound * 2).limit(11).toList();

    public Histogram {
      counts = List.copyOf(counts);
    }

    public static Histogram none() {
      return new Histogram(List.of(), 0);
    }
  }
}
