package io.quorate.lab.bench;

import io.quorate.lab.fleet.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A coordinator on loopback that runs from its package. */
final class PackagedCoordinator implements AutoCloseable {
  private final UnpackedPackages packages;
  private final int port;
  private final Process process;
  private final double startMilliseconds;

  private PackagedCoordinator(
      UnpackedPackages packages, int port, Process process, double startMilliseconds) {
    this.packages = packages;
    this.port = port;
    this.process = process;
    this.startMilliseconds = startMilliseconds;
  }

  /** Starts the coordinator, and waits until it listens. */
  static PackagedCoordinator start(UnpackedPackages packages) throws IOException {
    int port = freePort();
    Path log = packages.data().resolve("coordinator.log");
    List<String> command =
        List.of(
            packages.launcher("quorate-coordinator"),
            "--data",
            packages.data().resolve("coordinator").toString(),
            "--listen",
            "127.0.0.1:" + port,
            "--context-file",
            "none");
    long start = System.nanoTime();
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.to(log.toFile()))
            .start();
    Await.until("the coordinator listens", Await.PATIENCE, () -> listens(port), () -> read(log));
    return new PackagedCoordinator(packages, port, process, (System.nanoTime() - start) / 1e6);
  }

  /** How long it took until the coordinator accepted connections. */
  double startMilliseconds() {
    return startMilliseconds;
  }

  long pid() {
    return process.pid();
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  /** The directory with the certificate of the first operator. */
  Path operator() {
    return packages.data().resolve("coordinator/operator");
  }

  /** Returns a command line that uses this coordinator. */
  MeasuredProgram quorate(String... words) {
    List<String> command = new ArrayList<>(List.of(packages.launcher("quorate")));
    command.addAll(List.of(words));
    return new MeasuredProgram(
        command, Map.of("QUORATE_CONTEXT_FILE", operator().resolve("contexts.yaml").toString()));
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
