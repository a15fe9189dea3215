package io.quorate.agent.host;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Examines processes through {@code /proc}, and starts them without a shell. {@link LinuxHost} uses
 * this class to implement {@link HostProcesses}.
 */
final class LinuxProcesses {
  private static final int LONGEST_OUTPUT = 4 << 20;
  private static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
  private static final Path PROC = Path.of("/proc");
  static final Path NOTHING = Path.of("/dev/null");

  /**
   * The kernel reports start times in ticks of 10 ms, on every architecture that etcd is built for.
   */
  private static final long TICKS_PER_SECOND = 100;

  /** How often an empty environment is read again, with a pause of a millisecond each time. */
  private static final int EXEC_LOOKS = 50;

  private static final int LARGEST_LIST = 256 << 10;
  private static final int LONGEST_ANSWER = 1 << 16;
  private static final long ANSWER_MILLIS = 5000;
  private static final Duration LOOKUP = Duration.ofSeconds(10);

  /**
   * The kernel lists the real id first. The others are not safe: a user can start a program that
   * has the rights of root, and the process then has the effective id of root.
   */
  private static final int REAL = 0;

  private static final Duration TO_READ = Duration.ofSeconds(3);

  private final Map<String, String> groups = new ConcurrentHashMap<>();

  /**
   * @param input the file for the standard input: {@link #NOTHING}, or the path of an open
   *     descriptor
   */
  HostProcesses.CommandResult run(HostProcesses.Command command, Path input) throws IOException {
    ProcessBuilder builder = builder(command);
    builder.redirectInput(input.toFile());
    Process process = builder.start();
    CompletableFuture<String> output = collect(process.getInputStream());
    CompletableFuture<String> errors = collect(process.getErrorStream());
    try {
      boolean ended = process.waitFor(command.timeout().toMillis(), TimeUnit.MILLISECONDS);
      if (!ended) {
        process.destroyForcibly();
        process.waitFor();
      }
      return new HostProcesses.CommandResult(
          process.exitValue(), output.get(), errors.get(), !ended);
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while running " + command, e);
    } catch (ExecutionException e) {
      throw new IOException("cannot read what " + command + " says", e);
    }
  }

  /**
   * @param log the file to which the output and the errors are appended
   */
  long spawn(HostProcesses.Command command, FileChannel log, HostProcesses.ExitListener ended)
      throws IOException {
    ProcessBuilder builder = builder(command);
    builder.command().addFirst("setsid");
    builder.redirectErrorStream(true);
    // The path of the descriptor is used, because another file may be at the path of the log by
    // now.
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(DescriptorPaths.path(log).toFile()));
    Process process = builder.start();
    CompletableFuture<Void> unused =
        process.onExit().thenAccept(it -> ended.ended(it.pid(), it.exitValue()));
    return process.pid();
  }

  /**
   * Reaches the socket through the working directory in {@code /proc}. The path of a socket can
   * have only about 100 characters, and the real path of the directory may be longer.
   */
  static String ask(long pid, String socket, String request) throws IOException {
    Path path = of(pid).resolve("cwd").resolve(socket);
    ByteBuffer answer = ByteBuffer.allocate(LONGEST_ANSWER);
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
        Selector selector = Selector.open()) {
      channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)));
      channel.configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ);
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS);
      while (answer.hasRemaining()) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        if (left <= 0) {
          throw new IOException("no answer at " + path);
        }
        selector.select(left);
        selector.selectedKeys().clear();
        if (channel.read(answer) < 0) {
          break;
        }
      }
    }
    return new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
  }

  List<Long> processes() throws IOException {
    try (Stream<Path> entries = Files.list(PROC)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.chars().allMatch(Character::isDigit))
          .map(Long::valueOf)
          .sorted()
          .toList();
    }
  }

  Optional<HostProcesses.ProcessFacts> process(long pid) throws IOException {
    String stat;
    try {
      stat = Files.readString(of(pid).resolve("stat"), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      if (Files.exists(of(pid))) {
        throw e;
      }
      return Optional.empty(); // it ended while it was being read
    }
    // The second field is the name of the program in parentheses. The name itself can contain
    // blanks and parentheses, so the fields after it are found from the last parenthesis.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    if (fields[0].equals("Z") || fields[0].equals("X")) {
      return Optional.empty();
    }
    long ticks = Long.parseLong(fields[19]);
    Instant started = Instant.ofEpochSecond(bootTime()).plusMillis(ticks * 1000 / TICKS_PER_SECOND);
    return Optional.of(new HostProcesses.ProcessFacts(pid, ticks, started));
  }

  /**
   * Reads an empty environment again, because the kernel shows an empty environment for a moment
   * during each execve(2). A process without an executable is not read again: it has ended, or it
   * is a thread of the kernel.
   */
  Map<String, String> environment(long pid) throws IOException {
    Map<String, String> environment = environmentNow(pid);
    for (int look = 0; look < EXEC_LOOKS && environment.isEmpty(); look++) {
      if (executable(pid).isEmpty()) {
        return environment;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      environment = environmentNow(pid);
    }
    return environment;
  }

  private static Map<String, String> environmentNow(long pid) {
    Map<String, String> environment = new HashMap<>();
    byte[] raw;
    try {
      raw = start(of(pid).resolve("environ"));
    } catch (IOException e) {
      return Map.of(); // of another user or the kernel, or ended
    }
    for (String entry : new String(raw, StandardCharsets.UTF_8).split("\0", -1)) {
      int equals = entry.indexOf('=');
      if (equals > 0) {
        environment.put(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    return Map.copyOf(environment);
  }

  Optional<Path> executable(long pid) {
    try {
      return Optional.of(Files.readSymbolicLink(of(pid).resolve("exe")));
    } catch (IOException e) {
      return Optional.empty(); // of another user or the kernel, or ended
    }
  }

  /** Reads a limited part: each process can make these files as large as it likes. */
  private static byte[] start(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(LARGEST_LIST);
    }
  }

  Optional<HostProcesses.Launch> launch(long pid) throws IOException {
    Optional<HostProcesses.ProcessFacts> facts = process(pid);
    Path process = of(pid);
    try {
      String line = new String(start(process.resolve("cmdline")), StandardCharsets.UTF_8);
      if (facts.isEmpty() || line.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(
          new HostProcesses.Launch(
              facts.get(),
              List.of(line.replaceFirst("\0$", "").split("\0", -1)),
              Files.getOwner(process).getName(),
              Files.readSymbolicLink(process.resolve("cwd")),
              controlGroup(
                  Files.readString(process.resolve("cgroup"), StandardCharsets.ISO_8859_1)),
              network(process).equals(network(PROC.resolve("self")))));
    } catch (IOException e) {
      if (process(pid).isPresent()) {
        throw e;
      }
      return Optional.empty(); // it has ended
    }
  }

  private static Path network(Path process) throws IOException {
    return Files.readSymbolicLink(process.resolve("ns/net"));
  }

  /**
   * The process sees the file system through {@code /proc/PID/root}. There it can also read files
   * that the agent's own unit hides. Links with an absolute path may lead to nothing there, so the
   * plain path is tried, too.
   */
  String readAs(HostProcesses.Launch launch, String file, int most) throws IOException {
    Path path = launch.directory().resolve(file);
    long pid = launch.process().pid();
    List<String> command = new ArrayList<>(rights(pid));
    command.addAll(List.of("head", "--bytes=" + most, "--"));
    for (String seen : List.of(of(pid) + "/root" + path, path.toString())) {
      List<String> arguments = new ArrayList<>(command);
      arguments.add(seen);
      HostProcesses.CommandResult read =
          run(new HostProcesses.Command(arguments, Map.of(), TO_READ), NOTHING);
      if (read.succeeded() && process(pid).equals(Optional.of(launch.process()))) {
        return read.output();
      }
    }
    throw new IOException("%s cannot be read by the user %s".formatted(path, launch.user()));
  }

  /** Returns a command that gives another command the user and the groups of a process. */
  private static List<String> rights(long pid) throws IOException {
    String status = Files.readString(of(pid).resolve("status"), StandardCharsets.ISO_8859_1);
    List<String> users = ids(status, "Uid");
    List<String> groups = ids(status, "Groups");
    Object own = Files.getAttribute(PROC.resolve("self"), "unix:uid");
    return users.get(REAL).equals(String.valueOf(own))
        ? List.of()
        : List.of(
            "setpriv",
            "--reuid=" + users.get(REAL),
            "--regid=" + ids(status, "Gid").get(REAL),
            groups.isEmpty() ? "--clear-groups" : "--groups=" + String.join(",", groups),
            "--no-new-privs",
            "--");
  }

  private static List<String> ids(String status, String name) {
    return status
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .flatMap(line -> Stream.of(line.substring(name.length() + 1).strip().split("\\s+", -1)))
        .filter(id -> !id.isEmpty())
        .toList();
  }

  /** Each line is {@code NUMBER:CONTROLLERS:PATH}. systemd uses the one without a controller. */
  private static String controlGroup(String lines) {
    return lines
        .lines()
        .map(line -> line.split(":", 3))
        .filter(parts -> parts.length == 3)
        .filter(parts -> parts[1].isEmpty() || parts[1].equals("name=systemd"))
        .map(parts -> parts[2])
        .findFirst()
        .orElse("");
  }

  /**
   * Returns a path to the executable that a process runs, even if another file is at its usual path
   * now.
   */
  static Path image(long pid) {
    return of(pid).resolve("exe");
  }

  void signal(HostProcesses.ProcessFacts process, HostProcesses.Signal signal) throws IOException {
    Optional<HostProcesses.ProcessFacts> now = process(process.pid());
    if (now.isEmpty() || now.get().startTicks() != process.startTicks()) {
      return;
    }
    ProcessHandle.of(process.pid())
        .ifPresent(
            handle -> {
              switch (signal) {
                case TERMINATE -> handle.destroy();
                case KILL -> handle.destroyForcibly();
              }
            });
  }

  /**
   * Combines the boot id of the kernel with the start time of process 1. When only a container is
   * restarted, the boot id stays the same, and the start time changes.
   */
  String bootId() throws IOException {
    String kernel = Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
    return process(1).map(first -> kernel + "-" + first.startTicks()).orElse(kernel);
  }

  private static Path of(long pid) {
    return PROC.resolve(Long.toString(pid));
  }

  private static long bootTime() throws IOException {
    try (Stream<String> lines = Files.lines(PROC.resolve("stat"))) {
      return lines
          .filter(line -> line.startsWith("btime "))
          .map(line -> Long.parseLong(line.substring(6).strip()))
          .findFirst()
          .orElseThrow(() -> new IOException("/proc/stat does not tell the boot time"));
    }
  }

  private ProcessBuilder builder(HostProcesses.Command command) throws IOException {
    List<String> arguments = new ArrayList<>();
    if (!command.user().isEmpty() && !command.user().equals(System.getProperty("user.name"))) {
      arguments.addAll(
          List.of(
              "setpriv",
              "--reuid=" + command.user(),
              "--regid=" + group(command.user()),
              "--clear-groups",
              "--no-new-privs",
              "--"));
    }
    arguments.addAll(command.arguments());
    ProcessBuilder builder = new ProcessBuilder(arguments);
    builder.directory(command.directory().toFile());
    builder.redirectInput(NOTHING.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", PATH);
    builder.environment().put("LC_ALL", "C");
    builder.environment().putAll(command.environment());
    return builder;
  }

  /**
   * Returns the id of a user's primary group. The name of this group can differ from the user's
   * name.
   */
  private String group(String user) throws IOException {
    String known = groups.get(user);
    if (known == null) {
      HostProcesses.CommandResult told =
          run(HostProcesses.Command.of(LOOKUP, "id", "-g", user), NOTHING);
      if (!told.succeeded()) {
        throw new IOException("there is no user %s: %s".formatted(user, told.lastWords()));
      }
      known = told.output().strip();
      groups.put(user, known);
    }
    return known;
  }

  private static CompletableFuture<String> collect(InputStream stream) {
    CompletableFuture<String> text = new CompletableFuture<>();
    Thread.ofVirtual()
        .name("output")
        .start(
            () -> {
              ByteArrayOutputStream kept = new ByteArrayOutputStream();
              byte[] buffer = new byte[8192];
              try (stream) {
                for (int n = stream.read(buffer); n >= 0; n = stream.read(buffer)) {
                  kept.write(buffer, 0, Math.min(n, LONGEST_OUTPUT - kept.size()));
                }
                text.complete(kept.toString(StandardCharsets.UTF_8));
              } catch (IOException | UncheckedIOException e) {
                text.completeExceptionally(e);
              }
            });
    return text;
  }
}
