package io.quorate.coordinator.cli.database;

import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.cli.change.RolloutWaiter;
import io.quorate.coordinator.cli.change.WaitOptions;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Confirmation;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "defrag",
    description = "Shrink the database files in which much is free, one member after the other")
public final class DefragCommand implements Callable<Integer> {
  private final Session session;
  @Mixin private final WaitOptions wait = new WaitOptions();

  @Parameters(paramLabel = "CLUSTER")
  private String cluster = "";

  @Option(names = "--all", description = "also members in whose database little is free")
  private boolean all;

  @Option(
      names = "--accept",
      split = ",",
      paramLabel = "HAZARD",
      description = "accept a risk that a refusal named: version.defrag")
  private List<String> accept = new ArrayList<>();

  @Option(
      names = {"-y", "--yes"},
      description = "do not ask")
  private boolean yes;

  public DefragCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() {
    String question =
        "Defragment %s? One member at a time does not answer its clients.".formatted(cluster);
    if (!new Confirmation(session.terminal()).ordinary(question, yes)) {
      return ExitCode.FAILED.number();
    }
    Changed changed =
        session
            .api()
            .post(
                "/v1/clusters/" + Api.encoded(cluster) + "/defragment",
                new Requests.Defragment(all, accept),
                Changed.class);
    if (!changed.changed()) {
      session.say(
          "No database has much free space. To free the history first: quorate compact %1$s. To defragment anyway: quorate defrag %1$s --all"
              .formatted(cluster));
    }
    return new RolloutWaiter(session, wait).settle(changed);
  }
}
