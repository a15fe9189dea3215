package io.quorate.coordinator.cli.fleet;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.coordinator.apiv1.ReleaseView;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Confirmation;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.HumanFormat;
import io.quorate.coordinator.cli.screen.Table;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "release", description = "List, add and remove releases of etcd")
public final class ReleaseCommand {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final Session session;

  public ReleaseCommand(Session session) {
    this.session = session;
  }

  @Command(
      name = "add",
      description = "Add a release archive as etcd publishes it, or download a version")
  int add(
      @Parameters(paramLabel = "FILE|VERSION") String source,
      @Option(names = "--sha256", paramLabel = "HEX", description = "refuse any other archive")
          Optional<String> sha256,
      @Option(
              names = "--arch",
              paramLabel = "ARCH",
              defaultValue = "amd64",
              description = "of a download: amd64 by default, or arm64")
          String architecture,
      @Option(
              names = "--mirror",
              paramLabel = "URL",
              description = "of a download; by default QUORATE_RELEASE_MIRROR, or the etcd project")
          Optional<String> mirror) {
    if (!source.matches("v?\\d+\\.\\d+\\.\\d+") || Files.isRegularFile(Path.of(source))) {
      return upload(Path.of(source), sha256);
    }
    String from =
        mirror
            .or(() -> session.terminal().variable("QUORATE_RELEASE_MIRROR"))
            .orElse(ReleaseDownload.UPSTREAM);
    if (!from.startsWith("https://") && sha256.isEmpty()) {
      throw Problem.of(
              Code.Q1404,
              "without https, anybody on the way could replace both the release and its checksum",
              "use https, or add --sha256 HEX")
          .asException();
    }
    return download(
        new ReleaseDownload(
            session.terminal(),
            from,
            EtcdVersion.parse(source.replace("v", "")),
            Api.encoded(architecture)),
        sha256);
  }

  private int download(ReleaseDownload download, Optional<String> sha256) {
    session.say("downloading " + download.url());
    String digest = sha256.orElseGet(download::sha256);
    try {
      Path file = Files.createTempFile("quorate-release", ".tar.gz");
      file.toFile().deleteOnExit(); // also after Ctrl-C
      try (OutputStream out = Files.newOutputStream(file)) {
        download.archive(out);
      }
      return upload(file, Optional.of(digest));
    } catch (IOException e) {
      throw new QuorateException(
          Problem.of(Code.Q1106, "no temporary file can be written").withCause(e.toString()), e);
    }
  }

  private int upload(Path file, Optional<String> sha256) {
    FileBody body;
    try {
      body = FileBody.of(file);
    } catch (IOException e) {
      throw new QuorateException(
          Problem.of(Code.Q1404, "the file %s cannot be read".formatted(file))
              .withCause(String.valueOf(e.getMessage())),
          e);
    }
    String query = sha256.map(digest -> "?sha256=" + Api.encoded(digest)).orElse("");
    ReleaseView release =
        session
            .api()
            .withDeadline(PATIENCE)
            .upload("/v1/releases" + query, body, ReleaseView.class);
    return show(release);
  }

  @Command(name = "list", description = "The releases in the catalogue")
  int list() {
    ReleaseView.All all = session.api().get("/v1/releases", ReleaseView.All.class);
    session
        .output()
        .list(all, all.releases(), ReleaseView::sha256, paper -> table(all.releases()).draw(paper));
    return ExitCode.DONE.number();
  }

  @Command(
      name = "remove",
      description = "Remove a release that no cluster uses, by version or digest")
  int remove(
      @Parameters(paramLabel = "RELEASE") String release,
      @Option(
              names = {"-y", "--yes"},
              description = "do not ask")
          boolean yes) {
    String question = "Remove the release %s from the catalogue?".formatted(release);
    if (!new Confirmation(session.terminal()).ordinary(question, yes)) {
      return ExitCode.FAILED.number();
    }
    return show(session.api().delete("/v1/releases/" + Api.encoded(release), ReleaseView.class));
  }

  private int show(ReleaseView release) {
    session.output().one(release, release.sha256(), paper -> table(List.of(release)).draw(paper));
    return ExitCode.DONE.number();
  }

  private static Table table(List<ReleaseView> releases) {
    Table table = Table.of("VERSION", "ARCH", ">SIZE", "SHA-256", "ADDED", "BY", "USED BY");
    for (ReleaseView each : releases) {
      table
          .cell(each.etcdVersion())
          .cell(each.architecture())
          .cell(HumanFormat.size(each.sizeBytes()))
          .cell(each.sha256())
          .cell(HumanFormat.time(each.added()))
          .cell(each.by())
          .cell(String.join(",", each.usedBy()))
          .end();
    }
    return table;
  }
}
