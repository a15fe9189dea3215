package io.quorate.agent.service;

import io.quorate.agent.host.HostProcesses.ProcessFacts;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostReport.UnitState;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Runs the etcd of each cluster as a service. etcd continues to run when the agent ends. No method
 * waits for etcd: {@link #start}, {@link #stop} and {@link #restart} only begin a change, and
 * {@link #state} shows when the change is complete.
 *
 * <p>All implementations follow these rules:
 *
 * <ul>
 *   <li>If a process ends by itself with exit code 0, it is not started again. This is how a member
 *       ends after it has been removed from its cluster.
 *   <li>If a process fails, it is started again. If it fails too often, the service counts as
 *       failed until somebody calls {@link #start} or {@link #restart}.
 *   <li>An enabled service starts again after a reboot.
 * </ul>
 */
public interface ServiceManager {
  /** Returns {@code systemd} or {@code supervised}. */
  String kind();

  /** Creates the definition of a service or changes it. A running process is not affected. */
  void define(ServiceDefinition definition) throws IOException;

  DefinitionStatus definitionStatus(ServiceDefinition wanted) throws IOException;

  /**
   * Begins to start the service, and sets its count of failures to 0. A running process is not
   * affected.
   */
  void start(ClusterName cluster) throws IOException;

  /**
   * Begins to stop the service: first with SIGTERM, and after a timeout with SIGKILL. The service
   * stays stopped until it is started, or until a reboot if it is enabled.
   */
  void stop(ClusterName cluster) throws IOException;

  /**
   * Begins to stop the service and to start it again with its current definition. Also starts a
   * service that does not run.
   */
  void restart(ClusterName cluster) throws IOException;

  void enable(ClusterName cluster) throws IOException;

  void disable(ClusterName cluster) throws IOException;

  /** Throws Q2018 if this host has no units. */
  default FormerUnits formerUnits() {
    throw Problem.of(Code.Q2018, "this host does not use systemd, so it has no former units")
        .asException();
  }

  /** Removes the definition of a stopped service. */
  void forget(ClusterName cluster) throws IOException;

  ServiceState state(ClusterName cluster) throws IOException;

  /**
   * Returns the end of the service's log, oldest line first. Under systemd these are lines of the
   * last process only, if it has written any.
   */
  List<String> lastLines(ClusterName cluster, int lines) throws IOException;

  /**
   * The same for all processes since a time. A manager that knows when each line was written puts
   * {@code SECONDS.MICROSECONDS HOST PROGRAM: } before it. Any other also returns older lines.
   */
  default List<String> linesSince(ClusterName cluster, Instant since, int lines)
      throws IOException {
    return lastLines(cluster, lines);
  }

  /**
   * Does the work that is due, such as starting a failed process again. Must be called often, and
   * never by two threads at the same time.
   */
  void turn() throws IOException;

  /**
   * Sets a listener that is called, on any thread, when the process of a service has ended. An
   * implementation that does not learn of this immediately never calls the listener.
   */
  void onEnd(Runnable listener);

  /**
   * Whether a service has a definition, and whether the definition is as wanted.
   *
   * @param additions the files with which somebody else has changed the service
   */
  record DefinitionStatus(boolean present, boolean asWanted, List<String> additions) {
    public DefinitionStatus {
      additions = List.copyOf(additions);
    }
  }

  /**
   * The state of a service.
   *
   * @param exitCode the exit code of the last process that has ended; 0 if none has ended yet
   */
  record ServiceState(
      UnitState state,
      boolean enabled,
      int restarts,
      Optional<ProcessFacts> process,
      int exitCode) {
    public static ServiceState absent() {
      return new ServiceState(UnitState.ABSENT, false, 0, Optional.empty(), 0);
    }
  }
}
