package io.quorate.coordinator;

import io.quorate.common.config.Configuration;
import io.quorate.common.config.Option;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.edge.FastSignatures;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The main class of {@code quorate-coordinator}. Reads the settings, starts the coordinator, and
 * runs until the process is told to stop. It can run one of the {@link StateCommands} instead.
 */
public final class CoordinatorMain {
  static final String VERSION =
      java.util.Objects.requireNonNullElse(
          CoordinatorMain.class.getPackage().getImplementationVersion(), "dev");
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorMain.class);

  static final List<Option> OPTIONS =
      List.of(
          Option.of(
              "data", "/var/lib/quorate-coordinator", "directory for all data of the coordinator"),
          Option.empty(
              "snapshots",
              "directory for snapshots, for example a mounted one; 'snapshots' in --data by default"),
          Option.of("listen", "0.0.0.0:7443", "address and port for agents and operators"),
          Option.empty(
              "names",
              "names and addresses of this coordinator; its certificate is valid for them"),
          Option.empty(
              "advertise", "HOST:PORT that agents connect to; the first of --names by default"),
          Option.empty(
              "context-file",
              "where the context of the first operator is written for the command line; 'none' to write it only to the data directory"));

  private CoordinatorMain() {}

  public static void main(String[] arguments) {
    if (Arrays.asList(arguments).contains("--help")) {
      help(System.out);
      return;
    }
    if (Arrays.asList(arguments).contains("--version")) {
      System.out.println("quorate-coordinator " + VERSION);
      return;
    }
    try {
      run(List.of(arguments), System.getenv(), System.out)
          .ifPresent(
              stop -> {
                Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> CloseDeadline.run(stop), "shutdown"));
                reportReady();
              });
    } catch (QuorateException e) {
      System.err.println("ERROR " + e.getMessage());
      e.problem().causes().forEach(c -> System.err.println("  caused by: " + c));
      if (!e.problem().state().isEmpty()) {
        System.err.println("  state:     " + e.problem().state());
      }
      e.problem().remedies().forEach(r -> System.err.println("  remedy:    " + r));
      System.exit(1);
    }
  }

  /** Runs a command, or starts the coordinator. In the second case, returns how to stop it. */
  static Optional<Runnable> run(
      List<String> arguments, Map<String, String> environment, PrintStream out) {
    try {
      if (!arguments.isEmpty() && StateCommands.NAMES.contains(arguments.getFirst())) {
        Configuration configuration =
            Configuration.load(all(), arguments.subList(1, arguments.size()), environment);
        new StateCommands(new StoreSettings(configuration, environment), out)
            .run(arguments.getFirst());
        return Optional.empty();
      }
      Configuration configuration = Configuration.load(forStart(), arguments, environment);
      StoreSettings store = new StoreSettings(configuration, environment);
      CoordinatorSetup setup = CoordinatorSetup.of(configuration);
      FastSignatures.install(setup.data());
      if (store.usesEtcd()) {
        return Optional.of(GroupMember.start(setup, store)::close);
      }
      Coordinator coordinator = Coordinator.start(setup);
      LOG.info("listening on {}", coordinator.address());
      return Optional.of(coordinator::close);
    } catch (IOException | UncheckedIOException e) {
      throw new QuorateException(
          Problem.of(
                  Code.Q1315,
                  "a file cannot be read or written",
                  "correct the cause, and run the same command again")
              .withCause(e.toString()),
          e);
    }
  }

  /** Creates the file for which the systemd unit waits, so that {@code systemctl start} returns. */
  private static void reportReady() {
    String directory = System.getenv("RUNTIME_DIRECTORY");
    if (directory == null) {
      return;
    }
    try {
      Files.write(Path.of(directory, "listening"), new byte[0]);
    } catch (IOException e) {
      LOG.warn("systemd cannot see that the coordinator listens", e);
    }
  }

  private static List<Option> forStart() {
    return Stream.concat(OPTIONS.stream(), StoreSettings.OPTIONS.stream()).toList();
  }

  private static List<Option> all() {
    return Stream.concat(forStart().stream(), StateCommands.OPTIONS.stream()).toList();
  }

  private static void help(PrintStream out) {
    out.println(
        """
        usage: quorate-coordinator [COMMAND] [--config FILE] [--NAME VALUE]…
        Without a command, it runs the coordinator. All commands except backup need it stopped.
          backup    write the state to an encrypted file
          restore   replace the state with that of a backup file
          restored  prepare a data directory that you have restored by other means
          migrate   move the state from SQLite to etcd, or back
        """);
    out.println(
        "A flag overrides the variable QUORATE_NAME, which overrides the file, which overrides the default.");
    for (Option option : all()) {
      out.printf(
          "  --%-15s %s%s%n",
          option.name(), option.meaning(), option.fallback().map(f -> " (" + f + ")").orElse(""));
    }
  }
}
