package io.quorate.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs programs of the checkout, each with a time limit. */
public final class LabCommands {
  private LabCommands() {}

  /** The checkout that this build belongs to. */
  public static Path checkout() {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.isExecutable(directory.resolve("lab/up"))) {
      Path parent = directory.getParent();
      if (parent == null) {
        throw new IllegalStateException(
            "not run inside a checkout: there is no lab/up above " + Path.of("").toAbsolutePath());
      }
      directory = parent;
    }
    return directory;
  }

  public static CommandOutcome run(
      List<String> command, Map<String, String> environment, Duration limit) {
    try {
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().putAll(environment);
      Process process = builder.start();
      process.getOutputStream().close();
      CompletableFuture<String> out = read(process.getInputStream());
      CompletableFuture<String> err = read(process.getErrorStream());
      if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        // Process.destroyForcibly would close the output before it is read.
        process.toHandle().destroyForcibly();
        throw new IllegalStateException(
            "%s did not end within %s%n%s%s"
                .formatted(
                    String.join(" ", command), limit, outputUntilNow(out), outputUntilNow(err)));
      }
      return new CommandOutcome(command, process.exitValue(), out.join(), err.join());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + String.join(" ", command) + " ran", e);
    }
  }

  /**
   * Returns the output, but does not wait long for it: a program that was started in the background
   * may keep it open.
   */
  private static String outputUntilNow(CompletableFuture<String> output) {
    return output.completeOnTimeout("(output still open)", 5, TimeUnit.SECONDS).join();
  }

  private static CompletableFuture<String> read(InputStream stream) {
    CompletableFuture<String> text = new CompletableFuture<>();
    Thread.ofVirtual()
        .start(
            () -> {
              try (stream) {
                text.complete(new String(stream.readAllBytes(), StandardCharsets.UTF_8));
              } catch (IOException e) {
                text.completeExceptionally(e);
              }
            });
    return text;
  }

  /**
   * Returns the command that runs a program of {@code lab/tools}. Fetches the programs if
   * necessary.
   */
  public static List<String> tool(String... command) {
    String script = checkout().resolve("lab/tools").toString();
    run(List.of(script), Map.of(), Duration.ofMinutes(10)).orThrow();
    return Stream.concat(Stream.of(script), Stream.of(command)).toList();
  }
}
