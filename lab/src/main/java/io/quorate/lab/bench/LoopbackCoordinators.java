package io.quorate.lab.bench;

import io.quorate.coordinator.cli.core.GlobalOptions;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.core.Terminal;
import io.quorate.lab.CommandOutcome;
import io.quorate.lab.EtcdReleases;
import io.quorate.lab.LabCommands;
import io.quorate.lab.fleet.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Three coordinators and an etcd with one member as their store. Each is a process on loopback. */
final class LoopbackCoordinators implements AutoCloseable {
  static final String VERSION = "3.5.30";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Path directory;
  private final List<String> addresses;
  private final Map<String, Process> processes = new ConcurrentHashMap<>();

  LoopbackCoordinators(Path directory) throws IOException {
    this.directory = directory;
    this.addresses = List.of(freeAddress(), freeAddress(), freeAddress());
  }

  void start() throws IOException {
    String archive = EtcdReleases.require(VERSION).path().toString();
    run(List.of("tar", "-xf", archive, "--strip-components=1", "-C", directory.toString()));
    String store = "http://" + freeAddress();
    launch(
        "store",
        List.of(
            etcd().toString(),
            "--data-dir=" + directory.resolve("store"),
            "--listen-client-urls=" + store,
            "--advertise-client-urls=" + store,
            "--listen-peer-urls=http://" + freeAddress(),
            "--auto-compaction-retention=5m"));
    String first = addresses.getFirst();
    startAs(first, "listening on");
    quorate("release", "add", archive).orThrow();
    kill(first);
    run(command(first, "migrate", "--to=etcd", "--store-endpoints=" + store));
    startAs(first, "this coordinator is active");
    for (String other : addresses.subList(1, addresses.size())) {
      quorate("coordinator", "add", other).orThrow();
      Files.createDirectory(data(other));
      for (String file : List.of("store.json", "store.key")) {
        Files.copy(data(first).resolve(file), data(other).resolve(file));
      }
      startStandby(other);
    }
  }

  List<String> addresses() {
    return addresses;
  }

  Path etcd() {
    return directory.resolve("etcd");
  }

  void startStandby(String address) throws IOException {
    startAs(address, "the active coordinator is");
  }

  private void startAs(String address, String logLine) throws IOException {
    launch(address, command(address));
    Await.until(logLine, PATIENCE, () -> log(address).contains(logLine), () -> log(address));
  }

  /**
   * Waits until a coordinator is active, and returns its address. Fails if one has lost its role.
   */
  String active() {
    Supplier<List<String>> found =
        () ->
            addresses.stream()
                .filter(
                    it -> process(it).isAlive() && log(it).contains("this coordinator is active"))
                .toList();
    Await.until(
        "exactly one coordinator has become active",
        PATIENCE,
        () -> found.get().size() == 1,
        () -> found.get().toString());
    return found.get().getFirst();
  }

  Process process(String name) {
    return Objects.requireNonNull(processes.get(name));
  }

  void kill(String name) {
    process(name).destroyForcibly().onExit().join();
  }

  void killAll() {
    processes.keySet().forEach(this::kill);
  }

  /** Runs the command line as a process of its own. */
  CommandOutcome quorate(String... words) {
    return LabCommands.run(
        Stream.concat(Stream.of("bin/quorate"), Stream.of(words)).toList(),
        environment(),
        PATIENCE);
  }

  /** Opens the command line's connection in this process, for one thread. */
  Session session() {
    Terminal terminal =
        new Terminal(
            System.out,
            System.err,
            new BufferedReader(Reader.nullReader()),
            new Terminal.Connected(false, false, false),
            environment());
    return new Session(terminal, new GlobalOptions(), InstantSource.system());
  }

  private Map<String, String> environment() {
    return Map.of(
        "XDG_CACHE_HOME",
        directory.toString(),
        "QUORATE_CONTEXT_FILE",
        data(addresses.getFirst()).resolve("operator/contexts.yaml").toString());
  }

  private List<String> command(String address, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addFirst(LabCommands.checkout().resolve("bin/quorate-coordinator").toString());
    all.addAll(List.of("--data=" + data(address), "--listen=" + address, "--context-file=none"));
    return all;
  }

  private Path data(String address) {
    return directory.resolve("c" + addresses.indexOf(address));
  }

  private void launch(String name, List<String> command) throws IOException {
    processes.put(
        name,
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + ".log").toFile())
            .start());
  }

  private String log(String name) {
    try {
      return Files.readString(directory.resolve(name + ".log"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void run(List<String> command) {
    LabCommands.run(command, Map.of(), PATIENCE).orThrow();
  }

  private static String freeAddress() throws IOException {
    return "127.0.0.1:" + PackagedCoordinator.freePort();
  }

  /** Also deletes the directory. */
  @Override
  public void close() {
    killAll();
    delete(directory);
  }

  static void delete(Path directory) {
    run(List.of("rm", "-rf", directory.toString()));
  }
}
