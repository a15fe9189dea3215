package io.quorate.agent.host;

import io.quorate.common.model.OperationOutcome;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Starts, examines and signals processes of the host. A command is a list of arguments. It never
 * passes through a shell.
 */
public interface HostProcesses {
  /** Runs a command and waits until it has ended. Kills the command after its timeout. */
  CommandResult run(Command command) throws IOException;

  /**
   * Starts a process that continues to run after the agent has ended, because it has its own
   * session. Its output and its errors are appended to a log that belongs to the agent. The timeout
   * and the input of the command are ignored.
   *
   * @param ended receives the exit code, if the agent still runs when the process ends
   * @return the process id
   */
  long spawn(Command command, Path log, ExitListener ended) throws IOException;

  /**
   * Sends a request to a socket that a process has created in its working directory, and reads the
   * answer until the process closes the connection. Blocks for a few seconds at most.
   */
  String ask(long pid, String socket, String request) throws IOException;

  /** Returns the ids of all processes. */
  List<Long> processes() throws IOException;

  /**
   * Returns the facts about a live process. Empty if the process has ended, even if it still exists
   * as a zombie.
   */
  Optional<ProcessFacts> process(long pid) throws IOException;

  /**
   * Returns the environment with which a process was started. Empty if the agent may not read it.
   */
  Map<String, String> environment(long pid) throws IOException;

  /**
   * Returns the path of the executable that a process runs. If this file has been deleted or
   * replaced, the kernel adds {@code (deleted)} to the path. Empty if the agent may not read it.
   */
  Optional<Path> executable(long pid);

  /** Returns how a process was started. Empty if it has ended, or is a part of the kernel. */
  Optional<Launch> launch(long pid) throws IOException;

  /**
   * Reads the beginning of a file with the rights of the user and the groups of this process, and
   * as this process sees the file system.
   */
  String readAs(Launch launch, String file, int most) throws IOException;

  /**
   * Returns the SHA-256 of the executable that a process runs, even if another file is at its path
   * now.
   */
  String executableSha256(long pid) throws IOException;

  /**
   * Sends a signal. Does nothing if the process has ended, even if another process has the same id
   * now.
   */
  void signal(ProcessFacts process, Signal signal) throws IOException;

  boolean userExists(String user);

  /** True if a server could listen at this address and port. */
  boolean canListen(String address, int port);

  /** Listens until the result is closed. Nothing is read from the connections. */
  Closeable listen(String address, int port) throws IOException;

  /** Connects to a port, and closes the connection again. Resolving the name can take longer. */
  OperationOutcome.Reach connect(String address, int port, Duration timeout);

  /** Returns an id that changes with every boot. */
  String bootId() throws IOException;

  /**
   * Receives the exit code of a process that {@link HostProcesses#spawn} started. Called on any
   * thread.
   */
  @FunctionalInterface
  interface ExitListener {
    void ended(long pid, int exitCode);
  }

  /** The only signals that the agent sends. */
  enum Signal {
    TERMINATE,
    KILL
  }

  /**
   * Identifies one process. The system uses a process id again after some time, but the pair of id
   * and start ticks occurs only once within a boot.
   *
   * @param started the start time. Linux calculates it from the present time of day, so it changes
   *     when the clock is set. Therefore {@code equals} ignores it.
   */
  record ProcessFacts(long pid, long startTicks, Instant started) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof ProcessFacts it && pid == it.pid && startTicks == it.startTicks;
    }

    @Override
    public int hashCode() {
      return Objects.hash(pid, startTicks);
    }
  }

  /**
   * How a process was started.
   *
   * @param arguments the first one is the name of the program
   * @param directory the working directory
   * @param group the path of the control group. For a service of systemd, it ends with the unit
   * @param onHostNetwork false if the process has a network of its own, as in a container
   */
  record Launch(
      ProcessFacts process,
      List<String> arguments,
      String user,
      Path directory,
      String group,
      boolean onHostNetwork) {
    public Launch {
      arguments = List.copyOf(arguments);
    }
  }

  /**
   * A command with its arguments, and how to run it.
   *
   * @param environment the only variables that the command gets, besides defaults for PATH and
   *     LC_ALL
   * @param user the user with whose rights the command runs, without any other rights; empty for
   *     the rights of the agent
   * @param directory the working directory
   * @param input a file that becomes the standard input; it is opened by the rules of {@link
   *     HostFiles}
   */
  record Command(
      List<String> arguments,
      Map<String, String> environment,
      Duration timeout,
      String user,
      Path directory,
      Optional<Path> input) {
    public Command {
      arguments = List.copyOf(arguments);
      environment = Map.copyOf(environment);
    }

    public Command(List<String> arguments, Map<String, String> environment, Duration timeout) {
      this(arguments, environment, timeout, "", Path.of("/"), Optional.empty());
    }

    public static Command of(Duration timeout, String... arguments) {
      return new Command(List.of(arguments), Map.of(), timeout);
    }

    public Command as(String newUser) {
      return new Command(arguments, environment, timeout, newUser, directory, input);
    }

    public Command in(Path newDirectory) {
      return new Command(arguments, environment, timeout, user, newDirectory, input);
    }

    public Command reading(Path file) {
      return new Command(arguments, environment, timeout, user, directory, Optional.of(file));
    }

    public Command with(Duration newTimeout, String... more) {
      List<String> all = new ArrayList<>(arguments);
      all.addAll(List.of(more));
      return new Command(all, environment, newTimeout, user, directory, input);
    }

    @Override
    public String toString() {
      return String.join(" ", arguments);
    }
  }

  /** The result of a command. Its output and its errors are each cut off after 4 MiB. */
  record CommandResult(int exitCode, String output, String errors, boolean timedOut) {
    public boolean succeeded() {
      return exitCode == 0 && !timedOut;
    }

    /**
     * Returns how the command ended and the last line that it wrote, for a message about a failure.
     */
    public String lastWords() {
      String text = errors.isBlank() ? output.strip() : errors.strip();
      String line = text.substring(text.lastIndexOf('\n') + 1);
      return timedOut ? "timed out; " + line : "exit code " + exitCode + ": " + line;
    }
  }
}
