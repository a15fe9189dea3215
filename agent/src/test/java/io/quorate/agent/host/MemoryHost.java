package io.quorate.agent.host;

import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.HostProcesses.Launch;
import io.quorate.agent.host.HostProcesses.ProcessFacts;
import io.quorate.agent.host.HostProcesses.Signal;
import io.quorate.common.model.OperationOutcome;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A machine in memory: deterministic, and killable at any of its writes. Programs are functions;
 * processes are entries that a test or a simulated service puts there.
 */
public final class MemoryHost extends MemoryFiles implements Host {
  private final InstantSource clock;
  private final Map<String, Function<Command, CommandResult>> programs = new HashMap<>();
  private final Map<Long, Running> processes = new TreeMap<>();
  private final Set<Integer> takenPorts = new HashSet<>();
  private final Set<String> fatal = new HashSet<>();
  private Function<String, String> answers = request -> "";
  private CrashPoints crashPoints = CrashPoints.NONE;
  private long nextPid = 100;
  private int boots = 1;

  public MemoryHost(InstantSource clock) {
    super(clock);
    this.clock = clock;
  }

  private record Running(
      ProcessFacts facts, Map<String, String> environment, String sha256, ExitListener ended) {}

  public MemoryHost withUser(String user) {
    users.add(user);
    return this;
  }

  /** Answers every command whose program's file name is this. */
  public MemoryHost withProgram(String name, Function<Command, CommandResult> program) {
    programs.put(name, program);
    return this;
  }

  public void takePort(int port) {
    takenPorts.add(port);
  }

  /** A process that is started with this argument ends at once. */
  public void endsAtOnce(String argument) {
    fatal.add(argument);
  }

  /** What every process answers at its sockets. */
  public void whenAsked(Function<String, String> newAnswers) {
    answers = newAnswers;
  }

  public void setCrashPoints(CrashPoints crashPoints) {
    this.crashPoints = crashPoints;
  }

  public void reboot() {
    boots++;
    processes.clear();
  }

  /** Lets a process appear that did not come from {@link #spawn}. */
  public long putProcess(Map<String, String> environment, String executableSha256) {
    long pid = nextPid++;
    processes.put(
        pid,
        new Running(
            new ProcessFacts(pid, pid * 10, clock.instant()),
            Map.copyOf(environment),
            executableSha256,
            (id, code) -> {}));
    return pid;
  }

  public void endProcess(long pid, int exitCode) {
    Running process = processes.remove(pid);
    if (process != null) {
      process.ended.ended(pid, exitCode);
    }
  }

  @Override
  public CrashPoints crashPoints() {
    return crashPoints;
  }

  @Override
  public CommandResult run(Command command) throws IOException {
    Path program = Path.of(command.arguments().getFirst());
    requireOwnUser(program, command);
    Function<Command, CommandResult> answer = programs.get(program.getFileName().toString());
    if (answer == null || (program.isAbsolute() && !stat(program).isFile() && !leads(program))) {
      throw new IOException("no such program: " + program);
    }
    return answer.apply(command);
  }

  @Override
  public long spawn(Command command, Path log, ExitListener ended) throws IOException {
    // A program may be wrapped in another that sets limits and then becomes it.
    int wrapped = command.arguments().indexOf("--") + 1;
    Path program = Path.of(command.arguments().get(wrapped));
    requireOwnUser(program, command);
    if (!leads(program)) {
      throw new IOException("no such program: " + program);
    }
    byte[] binary = read(program);
    mutate();
    long pid = nextPid++;
    processes.put(
        pid,
        new Running(
            new ProcessFacts(pid, pid * 10, clock.instant()),
            command.environment(),
            Sha256.of(new ByteArrayInputStream(binary)),
            ended));
    if (command.arguments().stream().anyMatch(fatal::contains)) {
      endProcess(pid, 1);
    }
    return pid;
  }

  @Override
  public String ask(long pid, String socket, String request) throws IOException {
    if (!processes.containsKey(pid)) {
      throw new IOException("no process " + pid);
    }
    return answers.apply(request);
  }

  /** Where etcd has a user of its own, none of its programs may get the rights of the agent. */
  private void requireOwnUser(Path program, Command command) throws IOException {
    if (program.getFileName().toString().startsWith("etcd")
        && users.contains("etcd")
        && !command.user().equals("etcd")) {
      throw new IOException("it is not run as the user etcd: " + command);
    }
  }

  @Override
  public List<Long> processes() {
    return List.copyOf(processes.keySet());
  }

  @Override
  public Optional<ProcessFacts> process(long pid) {
    return Optional.ofNullable(processes.get(pid)).map(Running::facts);
  }

  @Override
  public Map<String, String> environment(long pid) {
    Running process = processes.get(pid);
    return process == null ? Map.of() : process.environment;
  }

  @Override
  public Optional<Path> executable(long pid) {
    return process(pid).map(it -> Path.of("/memory/etcd"));
  }

  @Override
  public Optional<Launch> launch(long pid) {
    return process(pid).map(it -> new Launch(it, List.of("etcd"), "etcd", Path.of("/"), "/", true));
  }

  @Override
  public String readAs(Launch launch, String file, int most) throws IOException {
    return text(launch.directory().resolve(file)).orElseThrow(() -> new IOException(file));
  }

  @Override
  public String executableSha256(long pid) throws IOException {
    Running process = processes.get(pid);
    if (process == null) {
      throw new IOException("no process " + pid);
    }
    return process.sha256;
  }

  @Override
  public void signal(ProcessFacts process, Signal signal) {
    if (process(process.pid()).filter(process::equals).isPresent()) {
      endProcess(process.pid(), signal == Signal.TERMINATE ? 143 : 137);
    }
  }

  @Override
  public boolean userExists(String user) {
    return users.contains(user);
  }

  @Override
  public boolean canListen(String address, int port) {
    return !takenPorts.contains(port);
  }

  @Override
  public Closeable listen(String address, int port) throws IOException {
    if (!canListen(address, port)) {
      throw new IOException("address already in use");
    }
    return () -> {};
  }

  /** This host has no network that could fail. */
  @Override
  public OperationOutcome.Reach connect(String address, int port, Duration timeout) {
    return OperationOutcome.Reach.CONNECTED;
  }

  @Override
  public String bootId() {
    return "boot-" + boots;
  }
}
