package io.quorate.coordinator.cli.database;

import io.quorate.coordinator.apiv1.AlarmsView;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.cli.change.RolloutWaiter;
import io.quorate.coordinator.cli.change.WaitOptions;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Confirmation;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.ScreenText;
import io.quorate.coordinator.cli.screen.Table;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "alarm", description = "Show and clear etcd's alarms")
public final class AlarmCommand {
  /** The coordinator may have to compare the data of all members first. */
  private static final Duration PATIENCE = Duration.ofMinutes(15);

  private final Session session;

  public AlarmCommand(Session session) {
    this.session = session;
  }

  @Command(
      name = "list",
      description = "List the alarms of a cluster. Exits with 3 if there is one")
  int list(@Parameters(paramLabel = "CLUSTER") String cluster) {
    AlarmsView view = session.api().get(path(cluster), AlarmsView.class);
    session.output().list(view, view.alarms(), AlarmsView.Alarm::kind, paper -> draw(paper, view));
    return (view.alarms().isEmpty() ? ExitCode.DONE : ExitCode.UNHEALTHY).number();
  }

  private static void draw(ScreenText paper, AlarmsView view) {
    if (view.alarms().isEmpty()) {
      paper.line(ScreenText.clean(view.cluster()) + " has no alarms.");
      return;
    }
    Table table = Table.of("ALARM", "MEMBER", "ID");
    view.alarms()
        .forEach(
            alarm -> table.cell(alarm.kind()).cell(alarm.member()).cell(alarm.memberId()).end());
    table.draw(paper);
  }

  @Command(
      name = "clear",
      description =
          "Remove the cause of an alarm, and clear it. For NOSPACE: compact, and defragment each member. For CORRUPT: stop the member whose data differs")
  int clear(
      @Parameters(paramLabel = "CLUSTER") String cluster,
      @Option(
              names = {"-y", "--yes"},
              description = "do not ask")
          boolean yes,
      @Mixin WaitOptions wait) {
    String question =
        "Clear the alarms of %s? A full database loses its history, and a member with wrong data is stopped."
            .formatted(cluster);
    if (!new Confirmation(session.terminal()).ordinary(question, yes)) {
      return ExitCode.FAILED.number();
    }
    return new RolloutWaiter(session, wait)
        .settle(session.api().withDeadline(PATIENCE).post(path(cluster) + "/clear", Changed.class));
  }

  private static String path(String cluster) {
    return "/v1/clusters/" + Api.encoded(cluster) + "/alarms";
  }
}
