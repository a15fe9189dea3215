package io.quorate.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.pki.Certificates;
import io.quorate.common.wire.v1.Agent;
import io.quorate.coordinator.cli.Cli;
import io.quorate.coordinator.cli.core.Terminal;
import io.quorate.coordinator.pki.Role;
import io.vertx.core.http.HttpClient;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real command line keeps its access while a real coordinator replaces its authorities. */
class OperatorRenewalTest {
  private static final String FIRST = "data/operator";
  private static final String ROTATE = "coordinator rotate-authority -y";

  @TempDir private Path folder;
  private RunningCoordinator coordinator;

  @BeforeEach
  void start() throws Exception {
    coordinator = RunningCoordinator.here(folder, store -> {});
    expect(FIRST, "operator add lin --role admin --out " + folder.resolve("lin"), 0, "");
    expect(FIRST, "operator add bob --role viewer --out " + folder.resolve("bob"), 0, "");
  }

  @AfterEach
  void stop() {
    coordinator.close();
  }

  @Test
  void operatorsWhoRenewKeepTheirAccessAndOthersLoseItAlsoOnOpenConnections() throws Exception {
    HttpClient late = coordinator.client(Optional.of(coordinator.operator(Role.ADMIN)));
    RunningCoordinator.Agent neverRenews = coordinator.new Agent(coordinator.agent(0));
    neverRenews.hears(1);
    Path certificate = folder.resolve("bob/operator.crt");
    Files.setPosixFilePermissions(certificate, PosixFilePermissions.fromString("rw-r-----"));

    expect("lin", ROTATE + " --detach", 0, "as bob: quorate operator renew");
    expect("bob", "status", 0, "Q1323");
    expect("bob", "operator renew", 0, "");
    assertEquals(2, authoritiesOf("bob"));
    assertEquals(
        "rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(certificate)));
    assertEquals(200, status(late));

    expect("lin", ROTATE + " --finish", 1, "node-1, node-2, node-3");
    expect(
        "lin", ROTATE + " --finish --accept hosts.locked-out,operators.locked-out", 0, "(set 2)");
    assertEquals(403, status(late));
    RunningCoordinator.until("the agent's session ends", () -> neverRenews.ended);
    expect("bob", "operator renew", 0, "");
    for (String operator : List.of(FIRST, "lin", "bob")) {
      assertEquals(1, authoritiesOf(operator), operator);
      expect(operator, "host list", 0, "node-1");
    }
    expect(FIRST, "operator list", 0, "authority removed");
  }

  @Test
  void aFileThatAlsoContainsTheKeyIsNotOverwritten() throws IOException {
    Path certificate = folder.resolve("bob/operator.crt");
    String both =
        Files.readString(certificate) + Files.readString(folder.resolve("bob/operator.key"));
    Files.writeString(certificate, both);
    expect(FIRST, ROTATE, 0, "");
    expect("bob", "operator renew", 1, "also contains a private key");
    assertEquals(both, Files.readString(certificate));
    expect(FIRST, ROTATE + " --finish --accept hosts.locked-out", 1, "bob");
  }

  private static int status(HttpClient client) throws Exception {
    return RunningCoordinator.await(RunningCoordinator.get(client, "/v1/hosts")).statusCode();
  }

  private int authoritiesOf(String operator) throws IOException {
    return Certificates.fromPem(Files.readString(folder.resolve(operator).resolve("ca.crt")))
        .size();
  }

  private void expect(String operator, String command, int exitCode, String words) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    Terminal terminal =
        new Terminal(
            out,
            out,
            new BufferedReader(new StringReader("")),
            new Terminal.Connected(false, false, false),
            Map.of(
                "QUORATE_CONTEXT_FILE",
                folder.resolve(operator).resolve("contexts.yaml").toString()));
    int actual = new Cli(terminal, InstantSource.system()).run(command.split(" "));
    String output = bytes.toString(StandardCharsets.UTF_8);
    assertEquals(exitCode, actual, output);
    assertTrue(output.contains(words), output);
  }
}
