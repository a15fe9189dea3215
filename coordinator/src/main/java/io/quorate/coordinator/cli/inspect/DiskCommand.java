package io.quorate.coordinator.cli.inspect;

import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.ScreenText;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "disk", description = "Show the disks of members, and how long their syncs take")
public final class DiskCommand implements Callable<Integer> {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Session session;

  @Parameters(
      arity = "0..1",
      paramLabel = "CLUSTER|HOST",
      description = "without it: a summary of all hosts")
  private Optional<String> name = Optional.empty();

  public DiskCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() {
    DiskView view =
        session
            .api()
            .withDeadline(PATIENCE)
            .get("/v1/disks" + name.map(it -> "?of=" + Api.encoded(it)).orElse(""), DiskView.class);
    session
        .output()
        .list(
            view,
            view.disks(),
            disk -> ScreenText.clean(disk.host() + ":" + disk.path()),
            paper -> DiskScreen.draw(paper, view));
    return ExitCode.DONE.number();
  }

  @Command(
      name = "probe",
      description =
          "Test a directory as etcd would use it, for at most a minute. This slows down an etcd on the same disk. Exits with 3 if the disk is too slow for production")
  int probe(
      @Parameters(paramLabel = "HOST") String host,
      @Option(
              names = "--directory",
              paramLabel = "DIR",
              defaultValue = "/var/lib/etcd",
              description =
                  "by default /var/lib/etcd; if it does not exist, its nearest parent is tested")
          String directory,
      @Option(
              names = "--appends",
              paramLabel = "N",
              description = "so many blocks of 2300 bytes; by default 10000")
          Optional<Long> appends) {
    DiskView.Probe probe =
        session
            .api()
            .withDeadline(PATIENCE)
            .post(
                "/v1/hosts/" + Api.encoded(host) + "/disk-probe",
                new Requests.ProbeDisk(directory, appends),
                DiskView.Probe.class);
    session
        .output()
        .one(
            probe,
            probe.suitability().name().toLowerCase(Locale.ROOT),
            paper -> DiskScreen.draw(paper, probe));
    return (probe.suitability().compareTo(DiskView.Suitability.ORDINARY) <= 0
            ? ExitCode.DONE
            : ExitCode.UNHEALTHY)
        .number();
  }
}
