package io.quorate.coordinator.cli.cluster;

import io.quorate.coordinator.apiv1.AccessView;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.HumanFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "client-cert",
    description = "Create a certificate for etcdctl, kube-apiserver or another client of a cluster")
public final class ClientCertCommand implements Callable<Integer> {
  private final Session session;

  @Parameters(paramLabel = "CLUSTER")
  private String cluster = "";

  @Option(names = "--cn", required = true, paramLabel = "NAME", description = "the client's name")
  private String name = "";

  @Option(
      names = "--out",
      required = true,
      paramLabel = "DIR",
      description = "where ca.crt, client.crt and client.key are written")
  private Path folder = Path.of("");

  @Option(names = "--ttl", paramLabel = "TIME", description = "how long it is valid")
  private Optional<Duration> ttl = Optional.empty();

  public ClientCertCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() {
    AccessView.Credential credential = ClientFiles.create(session, cluster, name, ttl, folder);
    session
        .output()
        .one(
            credential,
            credential.serial(),
            paper -> {
              paper.line(
                  "Created a certificate for %s (cluster %s), valid until %s"
                      .formatted(name, cluster, HumanFormat.time(credential.notAfter())));
              paper.line("  " + folder.resolve("client.crt"));
              paper.line("  " + folder.resolve("client.key"));
              paper.line("  " + folder.resolve("ca.crt"));
              paper.line(
                  "use it: eval \"$(quorate env %s --certs %s)\"".formatted(cluster, folder));
            });
    return ExitCode.DONE.number();
  }
}
