package io.quorate.coordinator.cli.inspect;

import io.quorate.coordinator.apiv1.DiagnosisView;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.HumanFormat;
import io.quorate.coordinator.cli.screen.ScreenText;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "diagnose",
    description =
        "Explain what is wrong with a cluster, with evidence and remedies. Exits with 3 if something is")
public final class DiagnoseCommand implements Callable<Integer> {
  private static final Duration PATIENCE = Duration.ofMinutes(15);

  private final Session session;

  @Parameters(paramLabel = "CLUSTER")
  private String cluster = "";

  @Option(
      names = "--quick",
      description = "do not compare the data, for which each member reads its whole database")
  private boolean quick;

  public DiagnoseCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() {
    DiagnosisView view =
        session
            .api()
            .withDeadline(PATIENCE)
            .get(
                "/v1/clusters/" + Api.encoded(cluster) + "/diagnosis?quick=" + quick,
                DiagnosisView.class);
    session
        .output()
        .list(view, view.conclusions(), DiagnosisView.Conclusion::code, paper -> draw(paper, view));
    return (view.conclusions().isEmpty() ? ExitCode.DONE : ExitCode.UNHEALTHY).number();
  }

  private static void draw(ScreenText paper, DiagnosisView view) {
    for (DiagnosisView.Conclusion each : view.conclusions()) {
      paper.line(
          paper.ink(ScreenText.Ink.BAD, ScreenText.clean(each.code()))
              + " "
              + ScreenText.clean(each.sentence()));
      lines(paper, "  evidence: ", each.evidence());
      lines(paper, "  remedy:   ", each.remedies());
      paper.line("");
    }
    paper.line(
        "%s: %s found"
            .formatted(
                ScreenText.clean(view.cluster()),
                HumanFormat.count(view.conclusions().size(), "problem", "problems")));
    lines(paper, "not examined: ", view.notExamined());
  }

  private static void lines(ScreenText paper, String label, List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      paper.line((i == 0 ? label : " ".repeat(label.length())) + ScreenText.clean(lines.get(i)));
    }
  }
}
