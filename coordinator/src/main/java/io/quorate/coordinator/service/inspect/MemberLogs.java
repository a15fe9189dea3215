package io.quorate.coordinator.service.inspect;

import io.quorate.common.model.ForeignMember;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.apiv1.ActivityView;
import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.observe.WatchedMembers;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.HostOperations.Question;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the logs of members from their hosts, and merges them by time. */
public final class MemberLogs {
  public static final int MOST_LINES = 2_000;

  private final ServiceContext context;
  private final HostOperations operations;

  public MemberLogs(ServiceContext context, HostOperations operations) {
    this.context = context;
    this.operations = operations;
  }

  /** Returns the newest lines of each member that are not older than {@code since}. */
  public ActivityView.Logs read(
      Cluster cluster, List<ClusterSpec.Member> members, int lines, Instant since) {
    ClusterView view =
        context.lastObservation(cluster).orElseGet(() -> context.latest(cluster)).view();
    Map<Question, ClusterSpec.Member> asked = new LinkedHashMap<>();
    for (ClusterSpec.Member member : members) {
      Optional<ForeignMember> foreign =
          WatchedMembers.identity(cluster, member.name())
              .filter(
                  id ->
                      view.placement(member.name(), member.host())
                          .filter(ClusterView.Placement::runsAsBefore)
                          .isPresent());
      asked.put(
          new Question(
              member.host(),
              new Operation.ReadLog(
                  cluster.name(), Math.min(lines, MOST_LINES), foreign, Optional.of(since))),
          member);
    }
    Map<Question, OperationOutcome.Result> answers = operations.ask(List.copyOf(asked.keySet()));
    List<ActivityView.MemberLog> logs = new ArrayList<>();
    List<LogEntry> merged = new ArrayList<>();
    List<Finding> findings = new ArrayList<>();
    asked.forEach(
        (question, member) -> {
          String name = member.name().value();
          List<LogEntry> entries =
              answers.get(question) instanceof OperationOutcome.LogText(String text)
                  ? newest(name, text, since)
                  : List.of();
          if (answers.get(question) instanceof OperationOutcome.Failed failed) {
            findings.add(Finding.of(failed.code(), failed.sentence(), name, failed.remedy()));
          }
          logs.add(
              new ActivityView.MemberLog(
                  name, member.host().value(), entries.stream().map(LogEntry::raw).toList()));
          merged.addAll(entries);
        });
    if (members.size() > 1) { // a single log keeps its order, also if its clock was set back
      merged.sort(Comparator.comparing(entry -> entry.time().orElse(Instant.EPOCH)));
    }
    return new ActivityView.Logs(cluster.name().value(), logs, merged, findings);
  }

  /** A host may send more lines than it was asked for. */
  private static List<LogEntry> newest(String member, String text, Instant since) {
    String last =
        text.lines()
            .skip(Math.max(0, text.lines().count() - MOST_LINES))
            .collect(Collectors.joining("\n"));
    return LogParser.parse(member, last).stream()
        .filter(entry -> entry.time().filter(since::isAfter).isEmpty())
        .toList();
  }
}
