package io.quorate.agent.converge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.etcd.DataDirectory;
import io.quorate.agent.etcd.DataSeed;
import io.quorate.agent.etcd.FlagCheck;
import io.quorate.agent.etcd.FormerData;
import io.quorate.agent.etcd.ObservedData;
import io.quorate.agent.etcd.Stamp;
import io.quorate.agent.etcd.StopLock;
import io.quorate.agent.etcd.SurvivorCopy;
import io.quorate.agent.host.Access;
import io.quorate.agent.host.CrashPoints;
import io.quorate.agent.host.CrashPoints.DurableStep;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.Sha256;
import io.quorate.agent.operate.MemberChanges;
import io.quorate.agent.reconcile.Action;
import io.quorate.agent.reconcile.MemberHistory;
import io.quorate.agent.reconcile.MemberState;
import io.quorate.agent.reconcile.Reconciler;
import io.quorate.agent.reconcile.RenderedConfig;
import io.quorate.agent.release.InstalledRelease;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the actions of a plan on the host. It makes no decisions of its own, but it refuses
 * an action if a condition is not met at the last moment: the other members have quorum, the ports
 * are free, the executable is the verified one, and etcd accepts the settings.
 */
final class ActionExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(ActionExecutor.class);

  private final MemberObserver.HostTools tools;
  private final Journal journal;
  private final InstantSource clock;
  private final FlagCheck flagCheck;
  private final DataDirectory data;
  private final DataSeed seed;
  private final Predicate<ClusterName> mayStart;
  private final MemberChanges changes = new MemberChanges();

  /**
   * @param mayStart false for a cluster whose member must not start yet after a boot of the host
   */
  ActionExecutor(
      MemberObserver.HostTools tools,
      Journal journal,
      DataSeed seed,
      InstantSource clock,
      Predicate<ClusterName> mayStart) {
    this.tools = tools;
    this.journal = journal;
    this.seed = seed;
    this.clock = clock;
    this.mayStart = mayStart;
    this.flagCheck = new FlagCheck(tools.host(), tools.layout().user());
    this.data = new DataDirectory(tools.host(), tools.layout());
  }

  MemberChanges changes() {
    return changes;
  }

  boolean mayStart(ClusterName cluster) {
    return mayStart.test(cluster);
  }

  /** Throws a {@link QuorateException} that explains why the action failed or was refused. */
  void execute(Action action, MemberConfig member, MemberState state) {
    try {
      executeOnHost(action, member, state);
    } catch (IOException e) {
      throw explain(action, e);
    }
  }

  private static QuorateException explain(Action action, IOException e) {
    return switch (action) {
      case Action.FetchRelease fetch when !IoProblems.isDiskFull(e) -> {
        Problem problem =
            Problem.of(
                    Code.Q2015,
                    "etcd %s could not be fetched: %s"
                        .formatted(fetch.release().version(), e.getMessage()))
                .withRemedy("the agent tries again by itself, and continues the download");
        yield new QuorateException(problem, e);
      }
      case Action.DefineService a -> serviceManagerFailed(e);
      case Action.StopFormerUnit a -> serviceManagerFailed(e);
      case Action.Start a -> serviceManagerFailed(e);
      case Action.Stop a -> serviceManagerFailed(e);
      case Action.Restart a -> serviceManagerFailed(e);
      case Action.Enable a -> serviceManagerFailed(e);
      case Action.Disable a -> serviceManagerFailed(e);
      default -> IoProblems.during(action.description(), e);
    };
  }

  private static QuorateException serviceManagerFailed(IOException e) {
    return new QuorateException(
        Problem.of(Code.Q2018, "the agent cannot use the service manager: " + e.getMessage()), e);
  }

  private void executeOnHost(Action action, MemberConfig member, MemberState state)
      throws IOException {
    ClusterName cluster = member.id().cluster();
    Layout layout = tools.layout();
    switch (action) {
      case Action.CreateDirectories a ->
          step(
              DurableStep.DIRECTORIES,
              () -> tools.host().makeDirectory(layout.directory(cluster), Access.PUBLIC_DIRECTORY));
      case Action.FetchRelease fetch -> {
        InstalledRelease unused = tools.releases().ensure(fetch.release());
      }
      case Action.ObtainCertificates a -> {
        if (member.conduct().formerUnit().isPresent()) {
          requireUseOfFiles(cluster, formerUnit(member));
        }
        tools.certificates().make(member);
      }
      case Action.CheckSettings check -> checkSettings(member, state, check.forceNewCluster());
      case Action.ConfirmQuorum a ->
          throwIfPresent(tools.etcd().stopWouldCostQuorum(member, uptimeSeconds(state)));
      case Action.DefineService a -> {
        RenderedConfig rendered = render(member, false);
        step(DurableStep.DEFINE_SERVICE, () -> tools.services().define(rendered.service()));
        rememberWritten(cluster, MemberHistory.SERVICE, rendered.service().toString());
      }
      case Action.WriteEtcdYaml write ->
          step(
              DurableStep.WRITE_CONFIGURATION,
              () ->
                  write(
                      cluster,
                      MemberHistory.ETCD_YAML,
                      layout.etcdYaml(cluster),
                      render(member, write.forceNewCluster()).etcdYaml()));
      case Action.SwitchRelease switching -> {
        step(
            DurableStep.SWITCH_RELEASE,
            () -> tools.host().link(layout.release(cluster), switching.directory()));
        rememberWritten(cluster, MemberHistory.RELEASE, switching.directory().toString());
      }
      case Action.WriteEnvironment write ->
          step(
              DurableStep.WRITE_ENVIRONMENT,
              () ->
                  write(
                      cluster,
                      MemberHistory.ENVIRONMENT,
                      layout.environment(cluster),
                      render(member, write.forceNewCluster()).environment()));
      case Action.SetDataAside a -> data.setAside(member);
      case Action.CreateData a -> seed.make(member, release(state));
      case Action.CopySurvivor a ->
          new SurvivorCopy(tools.host(), layout).make(member, release(state));
      case Action.FetchSnapshot a -> seed.ready(member, release(state));
      case Action.BeginForcingCluster a -> markForForcing(member, state.data());
      case Action.FinishForcingCluster a -> giveNewLineage(member, state.data());
      case Action.Remember remember ->
          step(
              DurableStep.REMEMBER,
              () ->
                  journal.updateHistory(
                      cluster, history -> history.with(remember.fact(), remember.value())));
      case Action.StopFormerUnit a -> {
        if (member.hasFormerData()) {
          FormerData.of(tools.host(), layout, formerUnit(member)).requireMovable();
        }
        Runnable checkLockAge = lockStop(member, state);
        step(
            DurableStep.STOP,
            () -> {
              checkLockAge.run();
              tools.services().formerUnits().stop(formerUnit(member).name());
            });
      }
      case Action.LeaveFormerUnit a -> leaveFormerUnit(member, state);
      case Action.ReturnToFormerUnit a -> returnToFormerUnit(member);
      case Action.Start a -> {
        verifyExecutable(member, state);
        if (member.hasFormerData()) {
          giveFormerData(formerUnit(member));
        } else {
          checkPorts(member);
        }
        step(DurableStep.START, () -> tools.services().start(cluster));
      }
      case Action.Stop a -> {
        if (member.conduct().usesFormerUnit()) {
          // The member is to return. Nothing must stop before this is possible.
          FormerData.of(tools.host(), tools.layout(), formerUnit(member)).requireMovable();
          tools.services().formerUnits().requireUseOfFiles(formerUnit(member));
        }
        Runnable checkLockAge = lockStop(member, state);
        // Record this first. Otherwise a crash at this point would look like drift, that is, as if
        // somebody else had stopped the member.
        journal.updateHistory(
            cluster, history -> history.with(MemberHistory.Fact.FINGERPRINT_APPLIED, ""));
        step(
            DurableStep.STOP,
            () -> {
              checkLockAge.run();
              tools.services().stop(cluster);
            });
      }
      case Action.Restart a -> {
        requireMayStart(member);
        verifyExecutable(member, state);
        Runnable checkLockAge = lockStop(member, state);
        step(
            DurableStep.RESTART,
            () -> {
              checkLockAge.run();
              tools.services().restart(cluster);
            });
      }
      case Action.Enable a -> {
        step(DurableStep.ENABLE, () -> tools.services().enable(cluster));
        rememberWritten(cluster, MemberHistory.ENABLED, "yes");
      }
      case Action.Disable a -> {
        // Record this first, for the same reason as before a stop.
        journal.updateHistory(
            cluster, history -> history.withoutWrittenDigest(MemberHistory.ENABLED));
        step(DurableStep.DISABLE, () -> tools.services().disable(cluster));
      }
      case Action.RemoveConfiguration a ->
          step(
              DurableStep.FORGET,
              () -> {
                tools.services().forget(cluster);
                tools.host().removeTree(layout.directory(cluster));
                journal.updateHistory(cluster, MemberHistory::onlyLineages);
              });
    }
  }

  private static FormerUnit formerUnit(MemberConfig member) {
    return member.conduct().formerUnit().orElseThrow();
  }

  /** Later, the owner may remove the unit, and still replace the certificates. */
  private void requireUseOfFiles(ClusterName cluster, FormerUnit former) throws IOException {
    String files = former.user() + " " + former.files();
    Optional<String> accepted =
        Optional.ofNullable(
            journal.history(cluster).writtenDigests().get(MemberHistory.FORMER_FILES));
    if (!accepted.equals(Optional.of(Sha256.of(files)))) {
      tools.services().formerUnits().requireUseOfFiles(former);
      rememberWritten(cluster, MemberHistory.FORMER_FILES, files);
    }
  }

  /**
   * Somebody may have started the former unit again. New files then belong to its user. If the data
   * cannot be given again, etcd may still be able to start.
   */
  private void giveFormerData(FormerUnit former) throws IOException {
    try {
      FormerData.of(tools.host(), tools.layout(), former).give(tools.layout().user());
    } catch (QuorateException e) {
      LOG.warn("the owner of the data stays: {}", e.problem().sentence());
    }
  }

  /** Everything here can be repeated. The stamp is written when the data has moved. */
  private void leaveFormerUnit(MemberConfig member, MemberState state) throws IOException {
    FormerUnit former = formerUnit(member);
    ObservedData found = state.units().orElseThrow().formerData();
    if (found.stamp().isEmpty() && found.whole()) {
      step(DurableStep.GIVE_DATA, () -> data.takeOver(member, former));
    }
    step(
        DurableStep.ENABLE,
        () -> {
          if (member.conduct().run() == MemberConfig.Run.RUNNING) {
            tools.services().formerUnits().replaceAtBoot(former.name(), member.id().cluster());
          } else {
            tools.services().formerUnits().disable(former.name());
          }
        });
  }

  /** Everything here can be repeated. The stamp is removed when the former unit has started. */
  private void returnToFormerUnit(MemberConfig member) throws IOException {
    ClusterName cluster = member.id().cluster();
    FormerUnit former = formerUnit(member);
    step(DurableStep.GIVE_DATA, () -> data.giveBack(former));
    step(
        DurableStep.ENABLE,
        () -> tools.services().formerUnits().returnAtBoot(cluster, former.name()));
    step(DurableStep.FORGET, () -> tools.services().forget(cluster));
    journal.updateHistory(cluster, MemberHistory::onlyLineages);
    step(DurableStep.START, () -> tools.services().formerUnits().start(former.name()));
    step(DurableStep.STAMP, () -> data.removeStamp(former));
  }

  private interface Body {
    void run() throws IOException;
  }

  /** Surrounds a durable change with crash points, at which tests can kill the agent. */
  private void step(DurableStep step, Body body) throws IOException {
    CrashPoints points = tools.host().crashPoints();
    points.before(step);
    body.run();
    points.after(step);
  }

  private static InstalledRelease release(MemberState state) {
    return state.prerequisites().release().orElseThrow();
  }

  private RenderedConfig render(MemberConfig member, boolean forceNewCluster) {
    return RenderedConfig.of(member, tools.layout(), forceNewCluster);
  }

  private void write(ClusterName cluster, String digestKey, Path file, String text)
      throws IOException {
    tools.host().write(file, text.getBytes(UTF_8), Access.PUBLIC);
    rememberWritten(cluster, digestKey, text);
  }

  private void rememberWritten(ClusterName cluster, String digestKey, String text) {
    journal.updateHistory(
        cluster, history -> history.withWrittenDigest(digestKey, Sha256.of(text)));
  }

  private static void throwIfPresent(Optional<Problem> problem) {
    if (problem.isPresent()) {
      throw problem.get().asException();
    }
  }

  private void checkSettings(MemberConfig member, MemberState state, boolean forceNewCluster)
      throws IOException {
    InstalledRelease release = release(state);
    throwIfPresent(
        flagCheck.problem(
            release.etcd(), release.etcdSha256(), render(member, forceNewCluster).flags()));
  }

  /**
   * Takes the cluster's lock for stops if the member may stop only while the others have quorum.
   * {@link StopLock} describes the lock.
   *
   * @return must be run immediately before the stop; throws if the lock may have expired by then
   */
  private Runnable lockStop(MemberConfig member, MemberState state) {
    if (!state.service().hasProcess() || !Reconciler.mustKeepQuorum(member)) {
      return () -> {};
    }
    // Two clocks, because the first stands still while the machine is suspended, and the second can
    // be set back.
    long nanosBefore = System.nanoTime();
    Instant timeBefore = clock.instant();
    if (!tools.etcd().lockStop(member, uptimeSeconds(state))) {
      return () -> {};
    }
    return () -> {
      boolean tooLate =
          System.nanoTime() - nanosBefore > StopLock.LONGEST_WAIT.toNanos()
              || timeBefore.plus(StopLock.LONGEST_WAIT).isBefore(clock.instant());
      if (tooLate) {
        tools.etcd().unlockStop(member);
        throw StopLock.tooLate(member);
      }
    };
  }

  private long uptimeSeconds(MemberState state) {
    return state
        .service()
        .state()
        .process()
        .map(it -> Duration.between(it.started(), clock.instant()).toSeconds())
        .orElse(0L);
  }

  private void verifyExecutable(MemberConfig member, MemberState state) throws IOException {
    InstalledRelease release = release(state);
    if (!tools.releases().hasIntactContent(release)) {
      throw Problem.of(
              Code.Q2015,
              "etcd in %s was changed after its verification; the agent does not start %s with it"
                  .formatted(release.directory(), member.id()))
          .withRemedy("the agent fetches the release again by itself")
          .asException();
    }
  }

  /** A restart also starts a member that was stopped, so the rule for starts applies to it. */
  private void requireMayStart(MemberConfig member) {
    if (!mayStart(member.id().cluster())) {
      throw Problem.of(
              Code.Q2025,
              "%s does not start yet: since the boot, neither the coordinator nor enough peers"
                      .formatted(member.id())
                  + " could be reached")
          .asException();
    }
  }

  private void checkPorts(MemberConfig member) {
    MemberConfig.Endpoints endpoints = member.endpoints();
    for (int port : new int[] {endpoints.clientPort(), endpoints.peerPort()}) {
      if (!tools.host().canListen(endpoints.address(), port)) {
        throw Problem.of(
                Code.Q2010,
                "port %d of %s is in use, or %s is not an address of this host"
                    .formatted(port, endpoints.address(), endpoints.address()))
            .withRemedy(
                "see on the host which process uses the port: ss -ltnp 'sport = :%d'"
                    .formatted(port))
            .asException();
      }
    }
  }

  private void markForForcing(MemberConfig member, ObservedData found) throws IOException {
    Stamp old = found.stamp().orElseThrow();
    data.stamp(member, new Stamp(old.lineage(), old.cluster(), old.member(), Stamp.Phase.FORCING));
  }

  private void giveNewLineage(MemberConfig member, ObservedData found) throws IOException {
    Stamp old = found.stamp().orElseThrow();
    data.stamp(
        member,
        new Stamp(
            member.data().lineage(),
            old.cluster(),
            member.id().member().value(),
            Stamp.Phase.READY));
  }
}
