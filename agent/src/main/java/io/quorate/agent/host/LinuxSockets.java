package io.quorate.agent.host;

import io.quorate.common.model.OperationOutcome.Reach;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;

/** The part of {@link LinuxHost} that tests ports. */
final class LinuxSockets {
  /** The kernel completes so many connections, although nobody accepts them. */
  private static final int BACKLOG = 1_024;

  private LinuxSockets() {}

  static Closeable listen(String address, int port) throws IOException {
    ServerSocket socket = new ServerSocket();
    try {
      // Like etcd, this accepts a port on which only closed connections are left (TIME_WAIT).
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(address), port), BACKLOG);
      return socket;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  static Reach connect(String address, int port, Duration timeout) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(InetAddress.getByName(address), port), (int) timeout.toMillis());
      return Reach.CONNECTED;
    } catch (UnknownHostException e) {
      return Reach.UNKNOWN_NAME;
    } catch (SocketTimeoutException e) {
      return Reach.NO_ANSWER;
    } catch (IOException e) {
      return Reach.REJECTED;
    }
  }
}
