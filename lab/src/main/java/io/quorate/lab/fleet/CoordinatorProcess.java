package io.quorate.lab.fleet;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** The coordinator of a {@link LabFleet}, which runs in the switch's network. */
public final class CoordinatorProcess {
  private static final Duration TO_START = Duration.ofMinutes(3);

  private final Lab lab;
  private final String program;
  private final Path directory;
  private final BooleanSupplier answers;
  private Optional<Process> process = Optional.empty();

  /**
   * @param directory contains the coordinator's data and its log
   * @param answers asks the coordinator whether it answers
   */
  CoordinatorProcess(Lab lab, Path directory, BooleanSupplier answers) {
    this.lab = lab;
    this.program = lab.directory().resolve("app/bin/quorate-coordinator").toString();
    this.directory = directory;
    this.answers = answers;
  }

  public void start() {
    start(Map.of());
  }

  /**
   * Starts a coordinator that crashes after each step of a rollout, but only once for each
   * different step.
   */
  public void startThatDiesAfterSteps() {
    start(Map.of("QUORATE_CRASH_AFTER_STEPS", "yes"));
  }

  public boolean runs() {
    return process.filter(Process::isAlive).isPresent();
  }

  private void start(Map<String, String> environment) {
    // A real coordinator has its own machine. So other work on this machine must not slow it.
    ProcessBuilder builder =
        lab.process(
            "nice",
            "-n",
            "-10",
            program,
            "--data",
            data().toString(),
            "--listen",
            LabFleet.ADDRESS,
            "--names",
            "10.77.0.1,coordinator",
            "--context-file",
            "none");
    builder.environment().putAll(environment);
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    try {
      Process started = builder.start();
      started.getOutputStream().close();
      process = Optional.of(started);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Await.until(
        "the coordinator answers",
        TO_START,
        () -> (runs() && answers.getAsBoolean()) || (!environment.isEmpty() && !runs()),
        this::tail);
  }

  /** Kills the coordinator, as a power loss would. */
  public void kill() {
    end(Process::destroyForcibly);
  }

  /**
   * Suspends the process. Connections to it still open, but it answers nothing, as on a machine
   * that is overloaded.
   */
  public void freeze() {
    signal("STOP");
  }

  public void thaw() {
    signal("CONT");
  }

  private void signal(String signal) {
    String pid = Long.toString(process.orElseThrow().pid());
    lab.run(Await.PATIENCE, "kill", "-s", signal, pid).orThrow();
  }

  /** Stops the coordinator with SIGTERM. */
  public void stop() {
    end(
        running -> {
          running.destroy();
          return running;
        });
  }

  private void end(UnaryOperator<Process> how) {
    try {
      if (process.isPresent() && !how.apply(process.get()).waitFor(30, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the coordinator does not end: " + tail());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    process = Optional.empty();
  }

  public Path data() {
    return directory.resolve("coordinator");
  }

  public Path log() {
    return directory.resolve("coordinator.log");
  }

  /**
   * Copies the data of the stopped coordinator. {@link #replaceData} can restore it by its name.
   */
  public void copyData(String name) {
    lab.run(Await.PATIENCE, "cp", "-a", data().toString(), directory.resolve(name).toString())
        .orThrow();
  }

  /**
   * Runs {@code quorate-coordinator restored}. After a restore, this must happen before the
   * coordinator is started again.
   */
  public CommandOutcome declareRestored() {
    return run("restored");
  }

  /** Runs a command of {@code quorate-coordinator} with the settings of this coordinator. */
  public CommandOutcome run(String... words) {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(words));
    command.addAll(List.of("--data", data().toString(), "--listen", LabFleet.ADDRESS));
    return lab.run(Await.PATIENCE, command.toArray(String[]::new));
  }

  /** Replaces the data of the stopped coordinator by a copy from {@link #copyData}. */
  public void replaceData(String name) {
    lab.run(Await.PATIENCE, "rm", "-rf", data().toString()).orThrow();
    lab.run(Await.PATIENCE, "cp", "-a", directory.resolve(name).toString(), data().toString())
        .orThrow();
  }

  private String tail() {
    return lab.run(Duration.ofSeconds(10), "tail", "-n", "30", log().toString()).out();
  }
}
