package io.quorate.coordinator.plan;

import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Release;
import io.quorate.coordinator.plan.ClusterView.Issued;
import io.quorate.coordinator.plan.ClusterView.Placement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Predicts the state after a step, if nothing goes wrong: the hosts apply their configurations, and
 * etcd does what it is asked. Previews use this, and the tests that check the planner in very many
 * situations.
 *
 * <p>Time does not pass. A member that is started counts as started long ago, because otherwise the
 * preview would stop at the first gate that waits for some time.
 */
public final class Effects {
  private static final Duration LONG_AGO = Duration.ofDays(1);

  private Effects() {}

  public static ClusterView apply(ClusterView view, Step step) {
    return switch (step) {
      case Step.Configure configure -> configure(view, configure);
      case Step.Forget(HostName host, MemberConfig.Id id) ->
          withPlacements(
              view,
              view.placements().stream()
                  .filter(p -> !(p.host().equals(host) && p.member().equals(id.member())))
                  .toList());
      case Step.SaveSnapshot save ->
          withIntent(
              view,
              Intents.saved(
                  view.intent(), new Intent.SnapshotInfo("predicted", view.now(), 0, 0, true)));
      case Step.ExportData export ->
          withIntent(
              view,
              Intents.exported(
                  view.intent(),
                  new Intent.Exported(
                      export.member(), export.lineage(), "predicted", 0, view.now())));
      case Step.Note(Step.Decided decided) ->
          withIntent(view, Intents.apply(view.intent(), decided, view.now()));
      case Step.OnDatabase work ->
          withEtcd(
              withIntent(view, Intents.confirmed(Intents.begun(view.intent(), work), work)),
              PredictedEtcd.maintained(view.etcd(), work));
      case Step.AddLearner add -> withEtcd(view, PredictedEtcd.added(view.etcd(), add));
      case Step.Promote promote ->
          withEtcd(view, PredictedEtcd.promoted(view.etcd(), promote.id()));
      case Step.RemoveMember remove ->
          withEtcd(view, PredictedEtcd.removed(view.etcd(), remove.member(), remove.id()));
      case Step.UpdatePeerUrl update ->
          withEtcd(view, PredictedEtcd.withPeerUrl(view.etcd(), update.id(), update.peerUrl()));
      case Step.MoveLeader move ->
          withEtcd(view, PredictedEtcd.withLeader(view.etcd(), move.toId()));
      case Step.Downgrade downgrade ->
          withEtcd(view, PredictedEtcd.downgraded(view.etcd(), downgrade));
    };
  }

  private static ClusterView configure(ClusterView view, Step.Configure configure) {
    List<Placement> placements = new ArrayList<>(view.placements());
    EtcdView etcd = startsNewCluster(view, configure) ? EtcdView.nothing(view.now()) : view.etcd();
    for (var entry : configure.configs().entrySet()) {
      MemberConfig config = entry.getValue();
      Optional<Placement> before = view.placement(config.id().member(), entry.getKey());
      before.ifPresent(placements::remove);
      Placement after = converged(view, entry.getKey(), config, before);
      placements.add(after);
    }
    // Only now, because a step can stop a member on one host and start it on another.
    for (MemberConfig config : configure.configs().values()) {
      boolean runsElsewhere =
          placements.stream()
              .anyMatch(
                  p ->
                      p.member().equals(config.id().member())
                          && MemberProcess.exists(p)
                          && !Situation.issuedConfig(p).equals(config));
      boolean needsNoRestart =
          runningPlacement(view, config)
              .filter(p -> MemberProcess.fingerprint(p).equals(config.fingerprint()))
              .isPresent();
      if (needsNoRestart && config.conduct().run() == MemberConfig.Run.RUNNING) {
        continue;
      }
      if (config.conduct().run() == MemberConfig.Run.RUNNING) {
        etcd = PredictedEtcd.started(etcd, config, view.now().minus(LONG_AGO), isFounding(view));
      } else if (!runsElsewhere) {
        etcd = PredictedEtcd.stopped(etcd, config.id().member(), view.now());
      }
    }
    return withEtcd(withPlacements(view, placements), PredictedEtcd.settled(etcd));
  }

  /** The placement where the member already runs at this address. */
  private static Optional<Placement> runningPlacement(ClusterView view, MemberConfig config) {
    return view.placements(config.id().member()).stream()
        .filter(MemberProcess::exists)
        .filter(p -> Situation.issuedConfig(p).endpoints().equals(config.endpoints()))
        .findFirst();
  }

  /** A new cluster knows nothing of the members that an old one had. */
  private static boolean startsNewCluster(ClusterView view, Step.Configure configure) {
    return isFounding(view)
        && (configure.purpose() == Step.Purpose.FORM || configure.purpose() == Step.Purpose.FORCE);
  }

  private static boolean isFounding(ClusterView view) {
    return !view.intent().foundation().formed();
  }

  /**
   * True if the host no longer uses data of this lineage after it has applied the configuration.
   */
  private static boolean setsAside(MemberConfig config, String lineage) {
    return config.conduct().run() == MemberConfig.Run.RETIRED
        || config.data().supersedes().contains(lineage);
  }

  /** The placement after its host has applied the configuration and reported that. */
  private static Placement converged(
      ClusterView view, HostName host, MemberConfig config, Optional<Placement> before) {
    Instant now = view.now();
    String executable = view.catalogue().executable(config.releases().running()).orElse("");
    long generation = before.map(Placement::seenGeneration).orElse(0L) + 1;
    boolean running = config.conduct().run() == MemberConfig.Run.RUNNING;
    String lineage =
        running
            ? config.data().lineage()
            : before
                .flatMap(Placement::report)
                .map(r -> r.data().lineage())
                .filter(there -> !setsAside(config, there))
                .orElse("");
    EtcdVersion version = config.releases().running().version();
    HostReport.Member report =
        new HostReport.Member(
            config.id(),
            generation,
            new HostReport.DataState(lineage, "", "", List.of()),
            new HostReport.Unit(
                running ? HostReport.UnitState.RUNNING : HostReport.UnitState.STOPPED,
                running,
                0,
                running
                    ? new HostReport.Running(
                        1,
                        now.minus(LONG_AGO),
                        executable,
                        version.toString(),
                        config.conduct().usesFormerUnit()
                            ? HostReport.Running.FORMER_UNIT
                            : config.fingerprint())
                    : HostReport.Running.none(),
                HostReport.Failure.none()),
            new HostReport.Ready(
                config.releases().staged().stream().map(Release::sha256).toList(), true),
            List.of(),
            List.of(),
            List.of(),
            "");
    return new Placement(
        config.id().member(),
        host,
        Optional.of(new Issued(config, generation, now.minus(LONG_AGO))),
        generation,
        Optional.of(report));
  }

  private static ClusterView withPlacements(ClusterView v, List<Placement> placements) {
    return new ClusterView(
        v.now(), v.intent(), placements, v.etcd(), v.hosts(), v.catalogue(), v.operations());
  }

  private static ClusterView withEtcd(ClusterView v, EtcdView etcd) {
    return new ClusterView(
        v.now(), v.intent(), v.placements(), etcd, v.hosts(), v.catalogue(), v.operations());
  }

  static ClusterView withIntent(ClusterView v, Intent intent) {
    return new ClusterView(
        v.now(), intent, v.placements(), v.etcd(), v.hosts(), v.catalogue(), v.operations());
  }

  /** Any id will do, as long as no other member has it. */
  static long predictedId(MemberName name) {
    return 0x9000000000000000L | Integer.toUnsignedLong(name.hashCode());
  }
}
