package io.quorate.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.QuorateException;
import io.quorate.common.testing.Ports;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.catalogue.ReleaseArchives;
import io.quorate.coordinator.cli.Cli;
import io.quorate.coordinator.cli.core.Terminal;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.live.EtcdForStore;
import io.quorate.coordinator.state.CoordinatorDirectory;
import io.quorate.coordinator.store.StoreKey;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real coordinators and the real command line in this process, with a real etcd as the store. The
 * lab's FailoverTest adds agents and faults.
 */
class SeveralCoordinatorsTest {
  @TempDir private Path folder;
  private final EtcdForStore etcd = new EtcdForStore("3.5");
  private final List<String> addresses =
      Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(5).sorted().toList();
  private final Map<Integer, Runnable> running = new HashMap<>();

  @BeforeEach
  void migrate() {
    daemon(0);
    quorate(0, "operator", "add", "ann", "--role=admin", "--out=" + folder.resolve("ann"));
    assertContains(quorate(1, "coordinator", "add", addresses.get(1)), "Q1326");
    daemon(0, "backup", "--file=" + folder.resolve("of-sqlite"));
    assertRefused("Q1311", 0, "migrate", "--to=etcd", endpoints());
    stop(0);
    daemon(0, "migrate", "--to=etcd", endpoints());
  }

  @AfterEach
  void stopAll() {
    try (etcd) {
      running.values().forEach(Runnable::run);
    }
  }

  @Test
  void theStateAndTheFilesOutliveEachCoordinator() throws Exception {
    daemon(0, "--store=etcd");
    awaitListed(0, "active");
    for (int other : List.of(1, 2)) {
      quorate(0, "coordinator", "add", addresses.get(other));
      copyFilesTo(other);
      daemon(other);
      awaitListed(other, "standby");
    }
    quorate(0, "release", "add", ReleaseArchives.smallRelease(folder).toString());
    RunningCoordinator.until("a second copy", () -> hasRelease(1) || hasRelease(2));
    int holder = hasRelease(1) ? 1 : 2;
    int successor = 3 - holder;
    assertContains(
        quorate(1, "coordinator", "remove", addresses.get(0), "-y"), "is the active coordinator");
    assertContains(quorate(1, "coordinator", "add", "a:1,b:2"), "Q1306");

    stop(holder);
    stop(0); // the only one in the context
    awaitListed(successor, "active");
    assertContains(quorate(0, "release", "list"), "3.5.99");
    daemon(holder);
    RunningCoordinator.until("the active coordinator has the release", () -> hasRelease(successor));
    quorate(0, "coordinator", "remove", addresses.get(0), "-y");
    assertRefused("is not one of the coordinators", 0);
    assertRefused(addresses.get(successor) + " is active", 0, "migrate", "--to=sqlite");
    assertRefused(" is active", 0, "restore", "--file=" + folder.resolve("of-sqlite"));
    Files.delete(data(0).resolve("store.json"));
    assertRefused("store.json is missing", 0);

    stop(holder);
    stop(successor);
    daemon(successor, "migrate", "--to=sqlite");
    assertRefused("has moved from etcd to SQLite", holder);
    daemon(successor);
    assertContains(quorate(0, "release", "list"), "3.5.99");
    quorate(0, "audit", "verify");
  }

  @Test
  @Tag("soak")
  void fiveCoordinatorsDeleteUnusedCopiesAndWorkDownToTheLastOne() throws Exception {
    daemon(0, "--copies=5");
    awaitListed(0, "active");
    List<Integer> others = List.of(1, 2, 3, 4);
    for (int other : others) {
      quorate(0, "coordinator", "add", addresses.get(other));
      copyFilesTo(other);
      daemon(other);
      awaitListed(other, "standby");
    }
    quorate(0, "release", "add", ReleaseArchives.smallRelease(folder).toString());
    RunningCoordinator.until("five copies", () -> others.stream().allMatch(this::hasRelease));
    quorate(0, "release", "remove", "3.5.99", "-y");
    RunningCoordinator.until("no copy", () -> others.stream().noneMatch(this::hasRelease));

    for (int number = 0; number < 4; number++) {
      stop(number);
      awaitListed(number, "absent");
      // Agents try the coordinators in this order too.
      awaitListed(number + 1, "active");
    }
    quorate(0, "audit", "verify");
  }

  @Test
  void aStoreThatDoesNotFitIsRefused() throws Exception {
    assertRefused("has moved to etcd", 0, "--store=sqlite");
    assertRefused("store.json is missing", 1, "--store=etcd");
    StoreKey.createIfMissing(folder.resolve("other.key"));
    assertRefused("another key", 0, "--key-file=" + folder.resolve("other.key"));

    daemon(0, "backup", "--file=" + folder.resolve("of-etcd"));
    copyFilesTo(1);
    Files.delete(data(1).resolve("store.json"));
    String former = new CoordinatorDirectory(data(0)).storeFile().installation();
    daemon(1, "restore", "--file=" + folder.resolve("of-sqlite"));
    assertRefused(
        "already the store of installation " + former, 1, "migrate", "--to=etcd", endpoints());
    daemon(
        1,
        "restore",
        "--file=" + folder.resolve("of-etcd"),
        "--to=etcd",
        endpoints(),
        "--replace=" + former);
    assertRefused("and this coordinator to " + former, 0);

    daemon(0, "restore", "--file=" + folder.resolve("of-etcd"), "--keep-operators=ann");
    daemon(0);
    assertContains(quorate(0, "audit", "list"), "restored");

    // The other coordinator still has a snapshot that the restored store does not know.
    String newest =
        LocalFiles.open(data(1), data(1).resolve("snapshots"))
            .data()
            .put(InputStream.nullInputStream(), 1)
            .sha256();
    new CoordinatorDirectory(data(1)).serves(former);
    daemon(1);
    stop(1);
    assertTrue(Files.exists(data(1).resolve("snapshots/from_before_restore/" + newest)));

    etcd.keys()
        .write(Map.of(), List.of(new EtcdKeys.Put("/quorate/v1/control/schema", "2 1 x", 0)));
    assertRefused("newer coordinator", 1);
  }

  private String endpoints() {
    return "--store-endpoints=" + etcd.url();
  }

  private Path data(int number) {
    return folder.resolve("c" + number);
  }

  private boolean hasRelease(int number) {
    return Objects.requireNonNull(data(number).resolve("blobs/sha256").toFile().list()).length > 0;
  }

  private void copyFilesTo(int number) throws IOException {
    Files.createDirectories(data(number));
    for (String file : List.of("store.json", "store.key")) {
      Files.copy(data(0).resolve(file), data(number).resolve(file));
    }
  }

  private void daemon(int number, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(
        List.of(
            "--data=" + data(number), "--listen=" + addresses.get(number), "--context-file=none"));
    CoordinatorMain.run(all, Map.of(), System.out).ifPresent(stop -> running.put(number, stop));
  }

  private void stop(int number) {
    Objects.requireNonNull(running.remove(number)).run();
  }

  private void assertRefused(String reason, int number, String... words) {
    assertContains(
        assertThrows(QuorateException.class, () -> daemon(number, words)).toString(), reason);
  }

  private static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  private void awaitListed(int number, String state) throws InterruptedException {
    RunningCoordinator.until(
        number + " is " + state,
        () ->
            run("coordinator", "list")
                .text()
                .matches("(?s).*%s +%s.*".formatted(addresses.get(number), state)));
  }

  private String quorate(int exit, String... words) {
    Ran ran = run(words);
    assertEquals(exit, ran.exit(), ran.text());
    return ran.text();
  }

  private record Ran(int exit, String text) {}

  private Ran run(String... words) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
    Path operator =
        Files.exists(folder.resolve("ann")) ? folder.resolve("ann") : data(0).resolve("operator");
    Terminal terminal =
        new Terminal(
            out,
            out,
            new BufferedReader(Reader.nullReader()),
            new Terminal.Connected(false, false, false),
            Map.of(
                "HOME",
                folder.toString(),
                "QUORATE_CONTEXT_FILE",
                operator.resolve("contexts.yaml").toString()));
    return new Ran(
        new Cli(terminal, InstantSource.system()).run(words),
        text.toString(StandardCharsets.UTF_8));
  }
}
