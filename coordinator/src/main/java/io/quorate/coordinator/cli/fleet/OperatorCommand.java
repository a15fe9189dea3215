package io.quorate.coordinator.cli.fleet;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.SecretFiles;
import io.quorate.coordinator.apiv1.OperatorView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.cli.context.ContextFile;
import io.quorate.coordinator.cli.context.ServerContext;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Confirmation;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.HumanFormat;
import io.quorate.coordinator.cli.screen.ScreenText;
import io.quorate.coordinator.cli.screen.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Manages the people and programs that may use the coordinator.
 *
 * <p>For a new operator, {@code add} creates a directory with a key, its certificate, the
 * coordinator's certificate authority, and a context file that refers to them. The operator needs
 * nothing but this directory.
 */
@Command(name = "operator", description = "Add, list, renew and revoke operators")
public final class OperatorCommand {
  private final Session session;

  public OperatorCommand(Session session) {
    this.session = session;
  }

  @Command(
      name = "add",
      description = "Create a directory with a key, a certificate and a context for a new operator")
  int add(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description =
                  "viewer reads, operator changes clusters, admin also manages access, deletes and restores")
          String role,
      @Option(
              names = "--out",
              required = true,
              paramLabel = "DIR",
              description = "the directory to create")
          Path folder,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              description = "how long the certificate is valid; by default 365d")
          Optional<Duration> ttl) {
    if (Files.exists(folder.resolve("operator.key"))) {
      throw Problem.of(Code.Q1404, "%s already has a key".formatted(folder))
          .withState("nothing was changed")
          .withRemedy("choose another --out")
          .asException();
    }
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    OperatorView.Credential credential =
        session
            .api()
            .post(
                "/v1/operators",
                new Requests.Operator(
                    name, role, CertificateRequest.makePem(keys), ttl.map(Duration::toSeconds)),
                OperatorView.Credential.class);
    write(folder, credential, Keys.toPem(keys.getPrivate()));
    session
        .output()
        .one(
            credential,
            name,
            paper -> {
              paper.line(
                  "%s is %s until %s"
                      .formatted(name, role, HumanFormat.time(credential.operator().notAfter())));
              paper.line("hand over the directory %s; there:".formatted(folder));
              paper.line("  export QUORATE_CONTEXT_FILE=DIRECTORY/contexts.yaml");
            });
    return ExitCode.DONE.number();
  }

  @Command(name = "list", description = "List every operator certificate, and whether it is valid")
  int list() {
    return show(session.api().get("/v1/operators", OperatorView.All.class));
  }

  @Command(
      name = "renew",
      description = {
        "Update your own files after the coordinator's authorities have changed",
        "",
        "Replaces the certificate and the authority file of your context. Your key, your role and the end of your access stay the same."
      })
  int renew() {
    OperatorView.Credential credential = OwnCertificate.renew(session);
    OperatorView own = credential.operator();
    session
        .output()
        .one(
            credential,
            own.name(),
            paper ->
                paper.line(
                    "%s has the coordinator's present authorities, and is %s until %s"
                        .formatted(own.name(), own.role(), HumanFormat.time(own.notAfter()))));
    return ExitCode.DONE.number();
  }

  @Command(name = "revoke", description = "Revoke every certificate of an operator at once")
  int revoke(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = {"-y", "--yes"},
              description = "do not ask")
          boolean yes) {
    if (!new Confirmation(session.terminal())
        .ordinary("Revoke %s for good?".formatted(name), yes)) {
      return ExitCode.FAILED.number();
    }
    return show(
        session
            .api()
            .post("/v1/operators/" + Api.encoded(name) + "/revoke", OperatorView.All.class));
  }

  private int show(OperatorView.All all) {
    session
        .output()
        .list(all, all.operators(), OperatorView::name, paper -> draw(paper, all.operators()));
    return ExitCode.DONE.number();
  }

  private static void draw(ScreenText paper, List<OperatorView> operators) {
    Table table = Table.of("OPERATOR", "ROLE", "STATE", "ENDS", "SERIAL", "ADDED", "BY");
    for (OperatorView each : operators) {

      table
          .cell(each.name())
          .cell(each.role())
          .cell(state(each, paper.now()))
          .cell(HumanFormat.left(Optional.of(each.notAfter()), paper.now()))
          .cell(each.serial())
          .cell(HumanFormat.time(each.added()))
          .cell(each.by())
          .end();
    }
    table.draw(paper);
  }

  private static String state(OperatorView certificate, Instant now) {
    if (certificate.revoked().isPresent()) {
      return "revoked";
    }
    if (certificate.authorityRemoved()) {
      return "authority removed";
    }
    return certificate.notAfter().isBefore(now) ? "expired" : "valid";
  }

  private static void write(Path folder, OperatorView.Credential credential, String key) {
    try {
      SecretFiles.makeDirectory(folder);
      SecretFiles.write(folder.resolve("operator.key"), key);
      SecretFiles.write(folder.resolve("operator.crt"), credential.certificatePem());
      SecretFiles.write(folder.resolve("ca.crt"), credential.authorityPem());
      // Relative paths, so that the directory can be copied to any place.
      new ContextFile(folder.resolve("contexts.yaml"), "", List.of())
          .with(
              new ServerContext(
                  "quorate",
                  credential.address(),
                  Path.of("ca.crt"),
                  Path.of("operator.crt"),
                  Path.of("operator.key")))
          .save();
    } catch (IOException e) {
      throw new QuorateException(
          Problem.of(Code.Q1404, "%s cannot be written".formatted(folder))
              .withCause(String.valueOf(e.getMessage()))
              .withRemedy("quorate operator revoke " + credential.operator().name()),
          e);
    }
  }
}
