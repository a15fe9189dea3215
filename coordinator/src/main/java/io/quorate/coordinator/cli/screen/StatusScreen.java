package io.quorate.coordinator.cli.screen;

import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.apiv1.ClusterStatus.Health;
import io.quorate.coordinator.apiv1.ClusterStatus.Member;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.codec.Records;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Shows the status of clusters and of their members. */
public final class StatusScreen {
  /**
   * If the coordinator has not observed a cluster for longer than this, the screen says that the
   * status is stale.
   */
  private static final Duration STALE = Duration.ofSeconds(60);

  private StatusScreen() {}

  public static void all(ScreenText paper, List<ClusterStatus> clusters) {
    if (clusters.isEmpty()) {
      paper.line("No clusters yet. Make one: quorate apply -f cluster.yaml");
      return;
    }
    Table table =
        Table.of(
            "CLUSTER",
            "HEALTH",
            "VERSION",
            ">REVISION",
            "VOTERS",
            ">CAN LOSE",
            "BACKUP",
            "ROLLOUT");
    for (ClusterStatus each : clusters) {
      table
          .cell(each.cluster())
          .cell(word(each.health()), ink(each.health()))
          .cell(each.etcdVersion())
          .cell(revision(each))
          .cell(each.quorum().healthy() + "/" + each.quorum().voters())
          .cell(Integer.toString(each.quorum().canLose()))
          .cell(HumanFormat.ago(each.lastBackup(), paper.now()))
          .cell(each.rollout().map(StatusScreen::rollout).orElse("-"))
          .end();
    }
    table.draw(paper);
    Instant oldest = Collections.min(clusters.stream().map(ClusterStatus::observed).toList());
    if (Duration.between(oldest, paper.now()).compareTo(STALE) > 0) {
      paper.line(
          "Some clusters were last observed %s. To observe one now: quorate status CLUSTER"
              .formatted(HumanFormat.ago(oldest, paper.now())));
    }
    for (ClusterStatus each : clusters) {
      each.findings()
          .forEach(
              finding ->
                  paper.line(
                      ScreenText.clean(each.cluster())
                          + " "
                          + ErrorScreen.finding(paper, finding)));
    }
  }

  public static void one(ScreenText paper, ClusterStatus status) {
    ClusterStatus.Quorum quorum = status.quorum();
    paper.line(
        "%s  %s%s  %s  revision %s  %d/%d voters  can lose %d  last backup %s"
            .formatted(
                paper.ink(ScreenText.Ink.BOLD, ScreenText.clean(status.cluster())),
                paper.ink(ink(status.health()), word(status.health())),
                status.watched() ? " (only watched)" : "",
                ScreenText.clean(status.etcdVersion()),
                status.revision() == status.appliedRevision()
                    ? status.revision() + " (applied)"
                    : "%d (applied: %d)".formatted(status.revision(), status.appliedRevision()),
                quorum.healthy(),
                quorum.voters(),
                quorum.canLose(),
                HumanFormat.ago(status.lastBackup(), paper.now())));
    if (Duration.between(status.observed(), paper.now()).compareTo(STALE) > 0) {
      paper.line(
          paper.ink(
              ScreenText.Ink.CAREFUL,
              "stale: last looked at " + HumanFormat.ago(status.observed(), paper.now())));
    }
    members(paper, status.members());
    status
        .rollout()
        .ifPresent(
            rollout ->
                paper.line(
                    "rollout %d: %s, %s    see: quorate rollout status %s"
                        .formatted(
                            rollout.id(),
                            ScreenText.clean(rollout.title()),
                            ScreenText.clean(rollout.state()),
                            ScreenText.clean(status.cluster()))));
    findings(paper, status.findings());
  }

  public static void findings(ScreenText paper, List<Finding> findings) {
    findings.forEach(finding -> paper.line(ErrorScreen.finding(paper, finding)));
  }

  public static void members(ScreenText paper, List<Member> members) {
    Table table =
        paper.wide()
            ? Table.of(
                "MEMBER",
                "HOST",
                "ROLE",
                "STATE",
                "VERSION",
                "DB/IN USE/QUOTA",
                ">LAG",
                ">FSYNC p99",
                "AGENT",
                "CERT",
                "ID",
                "CLIENT URL",
                "PEER URL")
            : Table.of(
                "MEMBER",
                "HOST",
                "ROLE",
                "STATE",
                "VERSION",
                "DB/IN USE/QUOTA",
                ">LAG",
                ">FSYNC p99",
                "AGENT",
                "CERT");
    for (Member each : members) {
      row(table, each, paper.now());
      if (paper.wide()) {
        table.cell(each.id()).cell(each.clientUrl()).cell(each.peerUrl());
      }
      table.end();
    }
    table.draw(paper);
  }

  private static void row(Table table, Member member, Instant now) {
    boolean known = member.database().bytes() > 0;
    table
        .cell(member.name())
        .cell(member.host())
        .cell(Records.word(member.role()))
        .cell(state(member.state()), ink(member.state()))
        .cell(member.etcdVersion())
        .cell(known ? database(member.database()) : "-")
        .cell(known ? Long.toString(member.raftLag()) : "-")
        .cell(HumanFormat.latency(member.fsyncP99Seconds()))
        .cell(agent(member.agent(), now))
        .cell(HumanFormat.left(member.certificateNotAfter(), now));
  }

  private static String database(ClusterStatus.Database database) {
    return "%s / %s / %s  %s"
        .formatted(
            HumanFormat.size(database.bytes()),
            HumanFormat.size(database.inUseBytes()),
            HumanFormat.size(database.quotaBytes()),
            HumanFormat.percent(database.bytes(), database.quotaBytes()));
  }

  private static String agent(ClusterStatus.Agent agent, Instant now) {
    if (!agent.connected() && agent.version().isEmpty() && agent.lastSeen().isEmpty()) {
      return "none";
    }
    return agent.connected() ? agent.version() : "gone " + HumanFormat.ago(agent.lastSeen(), now);
  }

  private static String revision(ClusterStatus status) {
    return status.revision() == status.appliedRevision()
        ? Long.toString(status.revision())
        : status.appliedRevision() + "->" + status.revision();
  }

  private static String rollout(ClusterStatus.Rollout rollout) {
    return "%d %s".formatted(rollout.id(), rollout.state());
  }

  private static String word(Health health) {
    return health.name();
  }

  private static String state(ClusterStatus.State state) {
    return state == ClusterStatus.State.WARNING ? "WARN" : state.name().toUpperCase(Locale.ROOT);
  }

  private static ScreenText.Ink ink(Health health) {
    return switch (health) {
      case HEALTHY -> ScreenText.Ink.GOOD;
      case WARNING, FORMING -> ScreenText.Ink.CAREFUL;
      case DEGRADED, UNAVAILABLE -> ScreenText.Ink.BAD;
      case UNKNOWN -> ScreenText.Ink.NOTE;
    };
  }

  private static ScreenText.Ink ink(ClusterStatus.State state) {
    return switch (state) {
      case OK -> ScreenText.Ink.GOOD;
      case WARNING, STARTING -> ScreenText.Ink.CAREFUL;
      case DOWN, STOPPED -> ScreenText.Ink.BAD;
      case UNKNOWN -> ScreenText.Ink.NOTE;
    };
  }
}
