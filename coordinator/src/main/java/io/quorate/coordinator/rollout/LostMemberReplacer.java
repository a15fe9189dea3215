package io.quorate.coordinator.rollout;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.plan.AutomaticReplacement;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.plan.Intents;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.NearestAddress;
import io.quorate.coordinator.spec.SpecText;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.ActivityLog.Rollout;
import io.quorate.coordinator.store.ActivityLog.RolloutState;
import io.quorate.coordinator.store.ActivityLog.Severity;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Store;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Carries out what {@link AutomaticReplacement} decides. It writes a new revision of the cluster
 * file, in which a new member on a spare host replaces the lost one, and begins a rollout. The
 * audit trail names {@code quorate} as the author, as it names an operator for other changes.
 */
final class LostMemberReplacer {
  private static final String AUTHOR = "quorate";

  private final Store store;
  private final Agents agents;
  private final InstantSource clock;
  private final Instant notBefore;
  private Optional<String> lastEvent = Optional.empty();

  LostMemberReplacer(Store store, Agents agents, InstantSource clock, Instant notBefore) {
    this.notBefore = notBefore;
    this.store = store;
    this.agents = agents;
    this.clock = clock;
  }

  /**
   * To be called only while no rollout is running. Returns true if the cluster has a new revision.
   */
  boolean replaceIfLost(Cluster cluster, ClusterView view) {
    // Clients that were set up before Quorate would not trust the new member. A member in its old
    // unit can also still serve them after its agent is lost.
    if (view.placements().stream().anyMatch(Placement::keepsCertificates)) {
      return false;
    }
    return switch (AutomaticReplacement.decide(cluster.spec(), view)) {
      case AutomaticReplacement.Verdict.Nothing nothing -> {
        lastEvent = Optional.empty();
        yield false;
      }
      case AutomaticReplacement.Verdict.Waits(Problem reason) -> {
        addEvent(cluster, reason.code(), reason.sentence());
        yield false;
      }
      case AutomaticReplacement.Verdict.Replace replace -> replace(cluster, replace);
    };
  }

  private boolean replace(Cluster cluster, AutomaticReplacement.Verdict.Replace replace) {
    if (clock.instant().isBefore(notBefore)) {
      addEvent(
          cluster,
          Code.Q3405,
          "no automatic replacement before %s, because this coordinator has just become active"
              .formatted(notBefore.truncatedTo(ChronoUnit.SECONDS)));
      return false;
    }
    Optional<String> address = spareAddress(replace.spare(), cluster.spec().member(replace.gone()));
    if (address.isEmpty()) {
      addEvent(
          cluster,
          Code.Q3405,
          "the spare host %s has not reported an address".formatted(replace.spare()));
      return false;
    }
    Instant now = clock.instant();
    MemberName newName = MemberNames.unused(store, cluster, replace.gone());
    SpecText newText =
        SpecText.of(cluster.text())
            .withMemberReplaced(replace.gone(), newName, replace.spare(), address.get());
    String reason =
        "%s and its host %s have not answered for %d s; %s on the spare host %s replaces it"
            .formatted(
                replace.gone(),
                replace.from(),
                replace.silent().toSeconds(),
                newName,
                replace.spare());
    store
        .audit()
        .append(
            now, AUTHOR, "member replace", cluster.name() + "/" + replace.gone(), "done", reason);
    long revision = cluster.intent().revision();
    Cluster after =
        store
            .clusters()
            .update(
                cluster.name(),
                c -> c.intent().equals(cluster.intent()) ? withNewText(c, newText, now) : c);
    if (after.intent().revision() != revision + 1 || !after.by().equals(AUTHOR)) {
      return true; // an operator has changed the cluster first, and the next turn continues there
    }
    addEvent(cluster, Code.Q3405, reason);
    beginRollout(cluster, replace, revision, now);
    return true;
  }

  private static Cluster withNewText(Cluster c, SpecText newText, Instant now) {
    return c.revised(
        newText.text(),
        newText.spec(),
        Intents.revised(c.intent(), Optional.of(c.spec()), List.of(), AUTHOR, now),
        now,
        AUTHOR);
  }

  private void beginRollout(
      Cluster cluster, AutomaticReplacement.Verdict.Replace replace, long revision, Instant now) {
    store
        .activity()
        .begin(
            new Rollout(
                0,
                cluster.name(),
                "Replace %s with a new member on the spare host %s"
                    .formatted(replace.gone(), replace.spare()),
                revision,
                revision + 1,
                RolloutState.RUNNING,
                now,
                Optional.empty(),
                AUTHOR,
                0));
  }

  /** A host may have several addresses. The one in the network of the lost member is taken. */
  private Optional<String> spareAddress(HostName spare, Optional<ClusterSpec.Member> lostMember) {
    return agents
        .seen(spare)
        .map(Agents.LastContact::facts)
        .flatMap(
            f ->
                NearestAddress.of(
                    f.addresses(), lostMember.map(ClusterSpec.Member::address).orElse("")));
  }

  /** Each turn comes here with the same reason, so an event is written only if it differs. */
  private void addEvent(Cluster cluster, Code code, String sentence) {
    if (lastEvent.equals(Optional.of(sentence))) {
      return;
    }
    lastEvent = Optional.of(sentence);
    store
        .activity()
        .add(
            new ActivityLog.Event(
                0,
                clock.instant(),
                Optional.of(cluster.name()),
                Severity.WARNING,
                Optional.of(code),
                cluster.name().value(),
                sentence));
  }
}
