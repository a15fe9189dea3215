package io.quorate.coordinator.cli.core;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Keys;
import io.quorate.coordinator.apiv1.ErrorView;
import io.quorate.coordinator.cli.context.ContextResolver;
import io.quorate.coordinator.cli.context.ServerContext;
import io.quorate.coordinator.cli.http.ActiveCoordinator;
import io.quorate.coordinator.cli.http.KnownCoordinators;
import io.quorate.coordinator.cli.http.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * One run of the command line: its terminal, its options, and the connection to the coordinator,
 * which is only made when a command needs it.
 */
public final class Session implements AutoCloseable {
  private final Terminal terminal;
  private final GlobalOptions globals;
  private final InstantSource clock;
  private @Nullable Api api;
  private boolean changedOnEarlierConnection;

  public Session(Terminal terminal, GlobalOptions globals, InstantSource clock) {
    this.terminal = terminal;
    this.globals = globals;
    this.clock = clock;
  }

  public Terminal terminal() {
    return terminal;
  }

  public GlobalOptions globals() {
    return globals;
  }

  public InstantSource clock() {
    return clock;
  }

  public Output output() {
    return new Output(terminal, globals.format(), clock.instant());
  }

  /** Prints a message to stderr, because stdout is only for data. */
  public void say(String line) {
    terminal.err().println(line);
  }

  public ContextResolver contexts() {
    return new ContextResolver(terminal.environment());
  }

  public ServerContext context() {
    return contexts().resolve(globals.context());
  }

  /** The next request uses a new connection, and reads the files of the context again. */
  public void reconnect() {
    changedOnEarlierConnection = mayHaveChanged();
    close();
    api = null;
  }

  private boolean mayHaveChanged() {
    return changedOnEarlierConnection || (api != null && api.mayHaveChanged());
  }

  public Api api() {
    Api existing = api;
    if (existing != null) {
      return existing;
    }
    ServerContext context = context();
    ActiveCoordinator client =
        new ActiveCoordinator(
            new KnownCoordinators(context.address(), contexts().cacheFile(context)),
            tls(context),
            this::say);
    Api made = new Api(client, globals.requestTimeout());
    api = made;
    return made;
  }

  /**
   * Adds "nothing was changed" to an error that says nothing about the state, if no request was
   * sent that may have changed something.
   */
  public ErrorView standing(ErrorView error) {
    boolean untouched = !mayHaveChanged();
    return error.state().isEmpty() && untouched ? error.withState("nothing was changed") : error;
  }

  private static SSLContext tls(ServerContext context) {
    return Tls.of(
        read("authority", context.ca(), Certificates::fromPem),
        read("certificate", context.certificate(), Certificates::fromPem),
        read("key", context.key(), Keys::privateFromPem));
  }

  private static <T> T read(String what, Path file, Function<String, T> reader) {
    try {
      return reader.apply(Files.readString(file));
    } catch (IOException | IllegalArgumentException e) {
      throw new QuorateException(
          Problem.of(Code.Q1402, "the context's %s %s cannot be read".formatted(what, file))
              .withCause(String.valueOf(e.getMessage()))
              .withRemedy("quorate context list"),
          e);
    }
  }

  @Override
  public void close() {
    if (api != null) {
      api.close();
    }
  }
}
