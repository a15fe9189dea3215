package io.quorate.common.model;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A single task for a host, which cannot be described as a lasting state. If an agent receives a
 * finished operation again, it returns the stored outcome. It refuses another operation with the
 * same id.
 */
public record Operation(String id, long epoch, Instant expires, Task task) {
  /** True if the host uploads a file under the operation's id. */
  public boolean uploadsFile() {
    return task instanceof SaveSnapshot
        || task instanceof SalvageData
        || task instanceof ExportData;
  }

  /** True if nobody needs to store the task or its result, which can be large. */
  public boolean isQuestion() {
    return task instanceof CheckHost
        || task instanceof ReadLog
        || task instanceof FindEtcd
        || task instanceof InspectHost
        || task instanceof ReadDisks
        || task instanceof ProbeDisk
        || task instanceof OpenPorts
        || task instanceof TryPorts;
  }

  public sealed interface Task {}

  /** Saves a snapshot of the local member and uploads it under the operation's id. */
  public record SaveSnapshot(MemberConfig.Id member) implements Task {}

  /**
   * Packs the stopped member's data and WAL directories and uploads them under the operation's id.
   */
  public record ExportData(MemberConfig.Id member, String lineage) implements Task {}

  /**
   * Restores a snapshot in a temporary directory, starts an etcd with it, and compares its content.
   */
  public record DrillSnapshot(
      ClusterName cluster, String sha256, long size, Release release, SnapshotContent expected)
      implements Task {}

  /**
   * Makes a snapshot from a data directory that no etcd is using, and uploads it under the
   * operation's id. The snapshot includes the entries in the write-ahead log. The directory is only
   * read.
   */
  public record SalvageData(String data, Optional<String> wal, Release release) implements Task {}

  /**
   * Checks whether the host could run these members: ports, directories, disk space and system
   * user.
   */
  public record CheckHost(List<MemberConfig> members) implements Task {
    public CheckHost {
      members = List.copyOf(members);
    }
  }

  /**
   * Returns the last lines of a member's log.
   *
   * @param foreign the member, if Quorate does not manage it
   * @param since asks for the lines of all processes since then. Under systemd, each of them then
   *     begins with its time. Without it, the lines are those of the last process
   */
  public record ReadLog(
      ClusterName cluster, int lines, Optional<ForeignMember> foreign, Optional<Instant> since)
      implements Task {
    public ReadLog(ClusterName cluster, int lines) {
      this(cluster, lines, Optional.empty(), Optional.empty());
    }
  }

  /**
   * Installs another version of the agent.
   *
   * @param packages of this version, and of the present one, to which the host returns if the new
   *     agent does not connect. The agent chooses those for its package manager
   */
  public record UpgradeAgent(AgentVersion version, List<AgentPackage> packages) implements Task {
    public UpgradeAgent {
      packages = List.copyOf(packages);
    }
  }

  /**
   * Finds all etcd processes on the host that Quorate does not manage. Changes nothing.
   *
   * @param settings the names of the settings to return
   */
  public record FindEtcd(List<String> settings) implements Task {
    public FindEtcd {
      settings = List.copyOf(settings);
    }
  }

  /**
   * Replaces the expired certificates of an etcd that Quorate does not manage, and restarts its
   * unit. Private keys stay as they are.
   *
   * @param certificates new ones for the present keys, by the path of the file
   * @param authorities all that etcd is to trust, by the path of the file
   * @param followsOthers true if other members have new certificates already, so that this one must
   *     trust their authority, also if its own certificates have not expired
   */
  public record ReplaceCertificates(
      String unit,
      SortedMap<String, String> certificates,
      SortedMap<String, String> authorities,
      boolean followsOthers)
      implements Task {
    public ReplaceCertificates {
      certificates = Collections.unmodifiableSortedMap(new TreeMap<>(certificates));
      authorities = Collections.unmodifiableSortedMap(new TreeMap<>(authorities));
    }
  }

  /**
   * Checks what etcd needs from the operating system.
   *
   * @param directory where a few syncs are timed; empty for nowhere
   * @param openFiles the limit that etcd is to get
   */
  public record InspectHost(Optional<String> directory, long openFiles) implements Task {}

  /** Returns more about the disks than a report contains. */
  public record ReadDisks() implements Task {}

  /**
   * Times synced appends to a temporary file in the directory, or in its nearest parent that
   * exists.
   */
  public record ProbeDisk(String directory, int appends) implements Task {}

  public record Port(String address, int number) {}

  /**
   * Listens at the ports of a future member for some seconds, so that other hosts can try them.
   * Closes the ports that were opened for this cluster before.
   */
  public record OpenPorts(ClusterName cluster, List<Port> ports) implements Task {
    public OpenPorts {
      ports = List.copyOf(ports);
    }
  }

  /** Connects to each port, and sends nothing. */
  public record TryPorts(List<Port> ports) implements Task {
    public TryPorts {
      ports = List.copyOf(ports);
    }
  }
}
