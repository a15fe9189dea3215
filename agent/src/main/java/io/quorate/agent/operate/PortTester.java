package io.quorate.agent.operate;

import io.quorate.agent.etcd.EtcdYaml;
import io.quorate.agent.host.Host;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.Operation.Port;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.PortAttempt;
import io.quorate.common.model.OperationOutcome.Reach;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the ports of future members, and tries the ports of other hosts.
 *
 * <p>It never opens a port of a member that this host has, because that member may be restarting.
 * It closes all ports after {@link #LONGEST_OPEN}, in case the coordinator does not.
 */
final class PortTester {
  private static final Logger LOG = LoggerFactory.getLogger(PortTester.class);
  private static final Duration LONGEST_OPEN = Duration.ofSeconds(8);

  /** Enough for one lost packet, which is sent again after a second. */
  private static final Duration CONNECTING = Duration.ofMillis(2_500);

  /** Only a name server that does not answer takes so long. */
  private static final Duration WITH_RESOLVING = Duration.ofSeconds(5);

  /** Two for each member of the largest cluster. */
  private static final int MOST_PORTS = 30;

  private final Host host;
  private final Map<ClusterName, Map<Port, Closeable>> open = new ConcurrentHashMap<>();

  PortTester(Host host) {
    this.host = host;
  }

  OperationOutcome.ClosedPorts open(Operation.OpenPorts task, List<MemberConfig> members) {
    requireValid(task.ports());
    List<Port> closed = close(task.cluster());
    Map<Port, Closeable> listeners = new LinkedHashMap<>();
    for (Port port : task.ports()) {
      if (members.stream().noneMatch(member -> uses(member, port))) {
        try {
          listeners.put(port, host.listen(EtcdYaml.listenAddress(port.address()), port.number()));
        } catch (IOException e) {
          LOG.debug("{} is not tested, because it cannot be opened", port, e);
        }
      }
    }
    if (!listeners.isEmpty()) {
      open.put(task.cluster(), listeners);
      CompletableFuture.delayedExecutor(LONGEST_OPEN.toMillis(), TimeUnit.MILLISECONDS)
          .execute(
              () -> {
                open.remove(task.cluster(), listeners);
                closeAll(listeners);
              });
    }
    return new OperationOutcome.ClosedPorts(closed);
  }

  private static boolean uses(MemberConfig member, Port port) {
    return member.conduct().run() != MemberConfig.Run.RETIRED
        && List.of(member.endpoints().clientPort(), member.endpoints().peerPort())
            .contains(port.number());
  }

  /** Returns the ports that were open for this cluster. */
  List<Port> close(ClusterName cluster) {
    Map<Port, Closeable> listeners = Objects.requireNonNullElse(open.remove(cluster), Map.of());
    closeAll(listeners);
    return List.copyOf(listeners.keySet());
  }

  private static void closeAll(Map<Port, Closeable> listeners) {
    listeners.forEach(
        (port, listener) -> {
          try {
            listener.close();
          } catch (IOException e) {
            LOG.warn("{} could not be closed", port, e);
          }
        });
  }

  OperationOutcome.TriedPorts tryAll(List<Port> ports) {
    requireValid(ports);
    List<CompletableFuture<PortAttempt>> attempts =
        ports.stream()
            .map(
                port ->
                    CompletableFuture.supplyAsync(
                            () -> host.connect(port.address(), port.number(), CONNECTING),
                            Thread::startVirtualThread)
                        .completeOnTimeout(
                            Reach.UNKNOWN_NAME, WITH_RESOLVING.toMillis(), TimeUnit.MILLISECONDS)
                        .thenApply(reach -> new PortAttempt(port, reach)))
            .toList();
    return new OperationOutcome.TriedPorts(attempts.stream().map(CompletableFuture::join).toList());
  }

  private static void requireValid(List<Port> ports) {
    if (ports.size() > MOST_PORTS
        || ports.stream().anyMatch(port -> port.number() < 1 || port.number() > 65_535)) {
      throw Problem.of(Code.Q1306, "too many ports, or one that cannot exist").asException();
    }
  }
}
