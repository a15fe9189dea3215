package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.apiv1.ActivityView;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.service.inspect.MemberLogs;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.ActivityLog.Event;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Shows events, and log lines that hosts send. */
public class ActivityService {

  private final ServiceContext context;
  private final MemberLogs logs;

  public ActivityService(ServiceContext context, HostOperations operations) {
    this.context = context;
    this.logs = new MemberLogs(context, operations);
  }

  /**
   * Returns the events after the given id, the oldest first. If there are more than {@code limit},
   * the newest ones are returned. This must be cheap: every follower asks several times a second.
   */
  public List<ActivityView.Event> events(Optional<String> cluster, long afterId, int limit) {
    return context.store().activity().events(cluster.map(ClusterName::of), afterId, limit).stream()
        .map(ActivityService::view)
        .toList();
  }

  private static ActivityView.Event view(Event event) {
    return new ActivityView.Event(
        event.id(),
        event.at(),
        switch (event.severity()) {
          case INFO -> ActivityView.Severity.INFO;
          case WARNING -> ActivityView.Severity.WARNING;
          case ERROR -> ActivityView.Severity.ERROR;
        },
        event.cluster().map(ClusterName::value).orElse(""),
        event.code().map(Code::name).orElse(""),
        event.subject(),
        event.text());
  }

  /** Returns the last lines of one member's log, or of every member's. */
  public ActivityView.Logs logs(String cluster, Optional<String> member, int lines, Instant since) {
    Cluster found = context.cluster(cluster);
    List<ClusterSpec.Member> members =
        found.spec().members().stream()
            .filter(m -> member.map(n -> m.name().equals(MemberName.of(n))).orElse(true))
            .toList();
    if (members.isEmpty()) {
      throw Problem.of(Code.Q1314, "%s has no member %s".formatted(cluster, member.orElse("")))
          .withRemedy("quorate member list " + cluster)
          .asException();
    }
    return logs.read(found, members, lines, since);
  }
}
