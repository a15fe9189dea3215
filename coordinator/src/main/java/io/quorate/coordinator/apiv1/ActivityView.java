package io.quorate.coordinator.apiv1;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Events, entries of the audit trail, and members' logs. */
public final class ActivityView {
  private ActivityView() {}

  public enum Severity {
    INFO,
    WARNING,
    ERROR
  }

  /**
   * An event. Each event has a higher id than the one before.
   *
   * @param cluster empty if the event belongs to no cluster
   * @param code empty if the event is not a problem
   */
  public record Event(
      long id,
      Instant at,
      Severity severity,
      String cluster,
      String code,
      String subject,
      String text) {}

  /** Oldest first. */
  public record Events(List<Event> events) {
    public Events {
      events = List.copyOf(events);
    }
  }

  public record AuditEntry(
      long index,
      Instant at,
      String who,
      String what,
      String subject,
      String outcome,
      String detail,
      String hash) {}

  /** Oldest first. */
  public record AuditEntries(List<AuditEntry> entries) {
    public AuditEntries {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The result of verifying the audit trail.
   *
   * @param headHash the hash of the newest entry. Keep it outside the coordinator: with it you can
   *     later detect that entries were removed from the end
   * @param brokenAt the first entry that does not follow from the one before
   */
  public record AuditVerdict(
      boolean intact, long entries, String headHash, Optional<Long> brokenAt, String why) {}

  public record MemberLog(String member, String host, List<String> lines) {
    public MemberLog {
      lines = List.copyOf(lines);
    }
  }

  /**
   * One line of a member's log.
   *
   * @param time by the clock of its host. A line without a time has that of the line before it
   * @param level empty if the line has none
   * @param message with the fields of the line, as {@code name=value}
   * @param raw as etcd has written it
   */
  public record LogEntry(
      Optional<Instant> time, String member, String level, String message, String raw) {}

  /**
   * @param entries the lines of all members, the oldest first
   * @param findings why the logs of some members are missing
   */
  public record Logs(
      String cluster, List<MemberLog> logs, List<LogEntry> entries, List<Finding> findings) {
    public Logs {
      entries = List.copyOf(entries);
      findings = List.copyOf(findings);
      logs = List.copyOf(logs);
    }
  }

  /** The caller as the coordinator has identified it, and the coordinator's version. */
  public record Self(String operator, String role, String coordinatorVersion) {}
}
