package io.quorate.coordinator.cli.context;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the context to use. It is the first of these that exists:
 *
 * <ol>
 *   <li>the context that {@code --context} names
 *   <li>the context that the variable QUORATE_CONTEXT names
 *   <li>the current context of the context file
 *   <li>the only context of the context file
 * </ol>
 *
 * Then each of the variables QUORATE_ADDRESS, QUORATE_CA, QUORATE_CERT and QUORATE_KEY replaces its
 * part of the context. If all four are set and no context is named, the context file is not needed.
 */
public final class ContextResolver {
  /** The coordinator writes this at its first start, when it runs from a package. */
  private static final Path FIRST_OPERATOR =
      Path.of("/var/lib/quorate-coordinator/operator/contexts.yaml");

  private final Map<String, String> environment;
  private final Path firstOperator;

  public ContextResolver(Map<String, String> environment) {
    this(environment, FIRST_OPERATOR);
  }

  ContextResolver(Map<String, String> environment, Path firstOperator) {
    this.environment = environment;
    this.firstOperator = firstOperator;
  }

  /**
   * Returns the context file to read. If root has no file, it uses that of the first operator on
   * the coordinator's machine. No other user can read that file.
   */
  public Path fileToRead() {
    Path own = file();
    boolean chosen = variable("QUORATE_CONTEXT_FILE").isPresent() || Files.exists(own);
    return !chosen && Files.isReadable(firstOperator) ? firstOperator : own;
  }

  /** Returns the context file of this user, which may not exist. */
  public Path file() {
    String home = environment.getOrDefault("HOME", System.getProperty("user.home", "/"));
    String configuration =
        variable("XDG_CONFIG_HOME").orElseGet(() -> Path.of(home, ".config").toString());
    return variable("QUORATE_CONTEXT_FILE")
        .map(Path::of)
        .orElseGet(() -> Path.of(configuration, "quorate", "contexts.yaml"));
  }

  /** Returns the file for the addresses that the coordinators of this context have sent. */
  public Optional<Path> cacheFile(ServerContext context) {
    String name =
        "coordinators-"
            + Integer.toHexString(
                Objects.hash(context.address(), context.ca().toAbsolutePath().toString()));
    return variable("XDG_CACHE_HOME")
        .map(Path::of)
        .or(() -> variable("HOME").map(home -> Path.of(home, ".cache")))
        .map(cache -> cache.resolve("quorate").resolve(name));
  }

  public ServerContext resolve(Optional<String> wanted) {
    Optional<String> name = wanted.or(() -> variable("QUORATE_CONTEXT"));
    Optional<ServerContext> base = name.isEmpty() && complete() ? Optional.empty() : named(name);
    return new ServerContext(
        base.map(ServerContext::name).orElse("environment"),
        part("QUORATE_ADDRESS", base.map(ServerContext::address)),
        Path.of(part("QUORATE_CA", base.map(each -> each.ca().toString()))),
        Path.of(part("QUORATE_CERT", base.map(each -> each.certificate().toString()))),
        Path.of(part("QUORATE_KEY", base.map(each -> each.key().toString()))));
  }

  private boolean complete() {
    return variable("QUORATE_ADDRESS").isPresent()
        && variable("QUORATE_CA").isPresent()
        && variable("QUORATE_CERT").isPresent()
        && variable("QUORATE_KEY").isPresent();
  }

  private Optional<ServerContext> named(Optional<String> name) {
    ContextFile file = ContextFile.load(fileToRead());
    if (name.isPresent()) {
      Optional<ServerContext> found = file.find(name.get());
      if (found.isEmpty()) {
        throw none("there is no context '%s' in %s".formatted(name.get(), file.file()));
      }
      return found;
    }
    Optional<ServerContext> current = file.find(file.current());
    return current.isEmpty() && file.contexts().size() == 1
        ? Optional.of(file.contexts().getFirst())
        : current;
  }

  private String part(String variable, Optional<String> fromContext) {
    return variable(variable)
        .or(() -> fromContext)
        .orElseThrow(
            () ->
                none(
                    "no coordinator is known: %s has no current context and %s is not set"
                        .formatted(file(), variable)));
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  private static QuorateException none(String sentence) {
    return Problem.of(Code.Q1402, sentence)
        .withRemedy("quorate context list")
        .withRemedy("set QUORATE_ADDRESS, QUORATE_CA, QUORATE_CERT and QUORATE_KEY")
        .asException();
  }
}
