package io.quorate.lab.fleet;

import io.quorate.lab.CommandOutcome;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Runs the command line in one process that stays. Tests ask for the state of a cluster again and
 * again while they wait. A new JVM for each of these commands would take most of the processor time
 * from the hosts that the test waits for.
 */
public final class CommandProcess implements AutoCloseable {
  private final Process process;
  private final Writer input;
  private final AtomicLong ids = new AtomicLong();
  private final Map<Long, CompletableFuture<JsonObject>> waiting = new ConcurrentHashMap<>();

  private CommandProcess(Process process) {
    this.process = process;
    this.input = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
    Thread.ofVirtual().start(this::readAnswers);
  }

  /**
   * Starts the process with this file of contexts. The coordinator must be reachable from where
   * {@code place} runs a command.
   */
  public static CommandProcess start(Function<String[], ProcessBuilder> place, Path contexts) {
    String[] command = {
      Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:+UseSerialGC",
      "-XX:TieredStopAtLevel=1",
      "-Xmx256m",
      "--enable-native-access=ALL-UNNAMED",
      "-cp",
      System.getProperty("java.class.path"),
      CommandMain.class.getName()
    };
    ProcessBuilder builder = place.apply(command);
    builder.environment().put("QUORATE_CONTEXT_FILE", contexts.toString());
    builder.environment().put("XDG_CACHE_HOME", contexts.resolveSibling("cache").toString());
    builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    try {
      return new CommandProcess(builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public boolean runs() {
    return process.isAlive();
  }

  /** Runs {@code quorate WORDS…}. If it does not end in time, the whole process is ended. */
  public CommandOutcome run(Duration limit, List<String> words) {
    long id = ids.incrementAndGet();
    CompletableFuture<JsonObject> answer = new CompletableFuture<>();
    waiting.put(id, answer);
    try {
      send(new JsonObject().put("id", id).put("words", new JsonArray(words)));
      JsonObject ended = answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return new CommandOutcome(
          words, ended.getInteger("exit"), ended.getString("out"), ended.getString("err"));
    } catch (TimeoutException e) {
      close();
      throw new IllegalStateException(
          "quorate %s did not end within %s".formatted(String.join(" ", words), limit), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the process of the command line has ended", e);
    } finally {
      waiting.remove(id);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  private synchronized void send(JsonObject request) {
    try {
      input.write(request.encode() + "\n");
      input.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void readAnswers() {
    try (BufferedReader output =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        JsonObject answer = new JsonObject(line);
        CompletableFuture<JsonObject> someone = waiting.get(answer.getLong("id"));
        if (someone != null) {
          someone.complete(answer);
        }
      }
      fail(new IOException("no more answers"));
    } catch (IOException e) {
      fail(e);
    }
  }

  private void fail(IOException reason) {
    waiting.values().forEach(each -> each.completeExceptionally(reason));
  }
}
