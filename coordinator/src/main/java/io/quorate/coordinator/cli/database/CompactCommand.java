package io.quorate.coordinator.cli.database;

import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.cli.change.RolloutWaiter;
import io.quorate.coordinator.cli.change.WaitOptions;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Confirmation;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "compact",
    description = "Delete the history of all keys; their present values stay")
public final class CompactCommand implements Callable<Integer> {
  private final Session session;
  @Mixin private final WaitOptions wait = new WaitOptions();

  @Parameters(paramLabel = "CLUSTER")
  private String cluster = "";

  @Option(names = "--keep", paramLabel = "N", description = "keep so many of the newest revisions")
  private long keep;

  @Option(
      names = {"-y", "--yes"},
      description = "do not ask")
  private boolean yes;

  public CompactCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() {
    String question =
        "Delete the history of %s? Watchers that are behind must read all keys again."
            .formatted(cluster);
    if (!new Confirmation(session.terminal()).ordinary(question, yes)) {
      return ExitCode.FAILED.number();
    }
    String path = "/v1/clusters/" + Api.encoded(cluster) + "/compact?keep=" + keep;
    return new RolloutWaiter(session, wait).settle(session.api().post(path, Changed.class));
  }
}
