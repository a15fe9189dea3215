package io.quorate.lab.use;

import io.quorate.common.testing.Ports;
import io.quorate.lab.CommandOutcome;
import io.quorate.lab.LabCommands;
import io.quorate.lab.fleet.Await;
import io.quorate.lab.fleet.CommandProcess;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A coordinator, agents with supervised processes, and the command line, from the launchers. */
public final class Loopback implements AutoCloseable {
  private final Path directory;
  private final int port;
  private final String coordinatorOptions;
  private final CommandProcess commands;
  private Process coordinator;
  private final List<Process> processes = new ArrayList<>();
  private final Map<String, Process> agents = new HashMap<>();

  Loopback(Path directory) throws IOException {
    this(directory, "-XX:TieredStopAtLevel=1"); // the better compiler does not pay in a short test
  }

  /** The options are for the coordinator's Java. */
  public Loopback(Path directory, String coordinatorOptions) throws IOException {
    this.directory = directory;
    this.port = Ports.free();
    this.coordinatorOptions = coordinatorOptions;
    this.coordinator = startCoordinator();
    this.commands =
        CommandProcess.start(ProcessBuilder::new, data().resolve("operator/contexts.yaml"));
    awaitCoordinator();
  }

  /** Kills the coordinator, and starts it again on the same data. */
  public void restartCoordinator() throws IOException, InterruptedException {
    coordinator.destroyForcibly().waitFor();
    coordinator = startCoordinator();
    awaitCoordinator();
  }

  private Process startCoordinator() throws IOException {
    return start(
        "coordinator",
        List.of(
            "env",
            "QUORATE_JAVA_OPTIONS=" + coordinatorOptions,
            program("quorate-coordinator"),
            "--data",
            data().toString(),
            "--listen",
            address(),
            "--context-file",
            "none"));
  }

  private void awaitCoordinator() {
    Await.until(
        "the coordinator answers",
        Await.PATIENCE,
        () -> log("coordinator").contains("listening on") && quorate("host", "list").succeeded(),
        () -> log("coordinator"));
  }

  public int port() {
    return port;
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  public Path data() {
    return directory.resolve("coordinator");
  }

  public long coordinatorPid() {
    return coordinator.pid();
  }

  /** Everything of a host. */
  public Path root(String host) {
    return directory.resolve(host);
  }

  public CommandOutcome quorate(String... words) {
    return commands.run(Await.PATIENCE, List.of(words));
  }

  /** The line that an operator is to paste on the host. */
  String token(String... words) {
    List<String> all = new ArrayList<>(List.of("host", "token"));
    Collections.addAll(all, words);
    return quorate(all.toArray(String[]::new)).orThrow().strip();
  }

  /** Runs such a line on a host. */
  CommandOutcome join(String host, String line) {
    return join(host, line, "");
  }

  /** The same with more options for its Java. These agents need no sudo. */
  CommandOutcome join(String host, String line, String javaOptions) {
    return LabCommands.run(
        List.of("sh", "-c", "sudo() { \"$@\"; }\n" + line),
        Map.of(
            "PATH",
            LabCommands.checkout().resolve("bin") + ":" + System.getenv("PATH"),
            "QUORATE_ROOT",
            root(host).toString(),
            "QUORATE_JAVA_OPTIONS",
            javaOptions),
        Await.PATIENCE);
  }

  /** Lets these hosts join, and starts their agents. */
  void agents(List<String> hosts) throws IOException {
    hosts.parallelStream().forEach(host -> join(host, token("--host", host)).orThrow());
    // By this thread, because a process ends with the thread that has started it.
    for (String host : hosts) {
      agents.put(host, run(host, ""));
    }
    hosts.forEach(this::awaitConnected);
  }

  /** Runs the agent of a host that has joined; not waited for. */
  public Process run(String host, String javaOptions) throws IOException {
    return start(
        host,
        List.of(
            "env",
            "QUORATE_JAVA_OPTIONS=" + javaOptions,
            program("quorate-agent"),
            "--root",
            root(host).toString()));
  }

  void awaitConnected(String host) {
    Await.until(
        host + " is connected",
        Await.PATIENCE,
        () -> state(host).equals("connected"),
        () -> log(host));
  }

  String state(String host) {
    return new JsonObject(quorate("host", "describe", host, "-o", "json").orThrow())
        .getString("state");
  }

  /** Until the host's agent has said it. */
  void awaitLog(String host, String words) {
    Await.until(
        host + " says " + words, Await.PATIENCE, () -> log(host).contains(words), () -> log(host));
  }

  Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private String program(String name) {
    return LabCommands.checkout().resolve("bin").resolve(name).toString();
  }

  private Process start(String name, List<String> command) throws IOException {
    // Ends with the thread that starts it, and so with this process also when that is killed.
    List<String> all = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
    all.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(all);
    builder.redirectErrorStream(true);
    builder.redirectOutput(directory.resolve(name + ".log").toFile());
    Process process = builder.start();
    process.getOutputStream().close();
    processes.add(process);
    return process;
  }

  public String log(String name) {
    try {
      return Files.readString(directory.resolve(name + ".log"));
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Runs etcdctl, of a release that a host has, as a client that the cluster knows. */
  public CommandOutcome etcdctl(String cluster, String host, int port, String... words) {
    Path client = directory.resolve("client-" + cluster);
    if (!Files.exists(client)) {
      quorate("client-cert", cluster, "--cn", "test", "--out", client.toString()).orThrow();
    }
    List<String> command = new ArrayList<>();
    command.add(etcdctl().toString());
    command.add("--endpoints=https://%s:%d".formatted(host, port));
    command.add("--cacert=" + client.resolve("ca.crt"));
    command.add("--cert=" + client.resolve("client.crt"));
    command.add("--key=" + client.resolve("client.key"));
    Collections.addAll(command, words);
    return LabCommands.run(command, Map.of(), Await.PATIENCE);
  }

  private Path etcdctl() {
    try (Stream<Path> all = Files.find(directory, 8, (path, facts) -> path.endsWith("etcdctl"))) {
      return all.filter(Files::isRegularFile).findFirst().orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The processes of etcd that live under a host's root: agents leave them running. */
  public List<ProcessHandle> members(String host) {
    return ProcessHandle.allProcesses()
        .filter(
            p ->
                p.info().command().filter(c -> c.startsWith(root(host) + "/")).isPresent()
                    && p.info().command().filter(c -> c.endsWith("/etcd")).isPresent())
        .toList();
  }

  /** Takes a host away: its agent, and what it runs. */
  void lose(String host) {
    Process agent = Objects.requireNonNull(agents.get(host));
    agent.destroyForcibly();
    try {
      agent.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    members(host).forEach(ProcessHandle::destroyForcibly);
  }

  /** Ends what was started here, and what that has started. */
  @Override
  public void close() {
    endProcesses();
    agents.keySet().forEach(host -> members(host).forEach(ProcessHandle::destroyForcibly));
  }

  private void endProcesses() {
    commands.close();
    for (Process process : processes.reversed()) {
      process.destroy();
    }
    for (Process process : processes) {
      try {
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
          process.destroyForcibly();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
