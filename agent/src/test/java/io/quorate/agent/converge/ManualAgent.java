package io.quorate.agent.converge;

import io.quorate.agent.etcd.LocalEtcd;
import io.quorate.agent.etcd.MemberCertificates;
import io.quorate.agent.host.Host;
import io.quorate.agent.host.Layout;
import io.quorate.agent.operate.FixedDisks;
import io.quorate.agent.operate.Operations;
import io.quorate.agent.reconcile.HostMeasures;
import io.quorate.agent.release.Downloads;
import io.quorate.agent.release.ReleaseStore;
import io.quorate.agent.service.ServiceManager;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The agent's real code without threads. The test or the simulation calls it step by step. A new
 * object stands for a restarted agent: it knows only what is stored on its host.
 */
public record ManualAgent(HostConverger converger, Journal journal, Operations operations) {

  /** What the agent needs to work on a host. */
  public record Surroundings(
      Host host,
      Layout layout,
      ServiceManager services,
      LocalEtcd etcd,
      ThreadedHostAgent.CoordinatorServices coordinator) {}

  /** Every member may start at once. {@link ManualBoot} has the checks after a boot. */
  public static ManualAgent start(Surroundings given, InstantSource clock) {
    try {
      return start(given, clock, Journal.open(given.host, given.layout), cluster -> true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static ManualAgent start(
      Surroundings given, InstantSource clock, Journal journal, Predicate<ClusterName> mayStart) {
    Downloads downloads = new Downloads(given.host, given.layout, given.coordinator.blobs());
    ReleaseStore releases = new ReleaseStore(given.host, given.layout, downloads, clock);
    MemberObserver.HostTools tools =
        new MemberObserver.HostTools(
            given.host,
            given.layout,
            releases,
            new MemberCertificates(given.host, given.layout, given.coordinator.signer(), clock),
            given.services,
            given.etcd);
    HostConverger converger =
        new HostConverger(tools, journal, downloads, new NoMeasures(), clock, mayStart);
    Operations operations =
        new Operations(
            new Operations.Tools(
                given.host,
                given.layout,
                releases,
                downloads,
                given.services,
                given.coordinator.uploads(),
                converger.changes()),
            new FixedDisks(),
            journal::hostConfig,
            clock);
    return new ManualAgent(converger, journal, operations);
  }

  /** Runs the operation on the thread of the caller. */
  public void runOperation(
      Operation operation, InstantSource clock, Consumer<OperationOutcome> onOutcome) {
    new OperationRunner(journal, operations, clock).answerOrPerform(operation, onOutcome);
  }

  private static final class NoMeasures implements HostMeasures {
    @Override
    public List<HostReport.Disk> disks(List<MemberConfig> members) {
      return List.of();
    }

    @Override
    public HostReport.Load load() {
      return new HostReport.Load(0, 0, 0);
    }
  }
}
