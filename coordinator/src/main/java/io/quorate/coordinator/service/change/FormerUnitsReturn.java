package io.quorate.coordinator.service.change;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.coordinator.plan.ClusterView.Issued;
import io.quorate.coordinator.plan.MemberConfigs;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.util.List;
import java.util.Set;

/** Checks whether members can return to the units that they had before Quorate. */
public final class FormerUnitsReturn {
  private final ServiceContext context;

  public FormerUnitsReturn(ServiceContext context) {
    this.context = context;
  }

  /** Refuses with Q1321 if they cannot. */
  public void require(Cluster existing, ClusterSpec wanted) {
    List<MemberConfig> members =
        context.store().hostConfigs().of(existing.name()).values().stream()
            .map(Issued::document)
            .toList();
    Situation situation = new Situation(existing.spec(), context.latest(existing).view());
    if (existing.intent().isolation().isPresent()) {
      throw refused(
          "a member of %s has wrong data, and its former unit would start it again"
              .formatted(existing.name()),
          "replace it first: quorate status " + existing.name());
    }
    boolean canReturn =
        existing.spec().isWatched()
            || (!members.isEmpty()
                && members.stream().allMatch(it -> MemberConfigs.canReturn(it, situation)));
    if (!canReturn) {
      throw refused(
          "not all members of %s can return to a unit from before Quorate, so it cannot only be watched"
              .formatted(existing.name()),
          members.stream().anyMatch(FormerUnitsReturn::hasLeftHttp)
              ? "their former units only know http, so first change clients back to http, and apply a file with the former line http: [peers, ...]"
              : "");
    }
    if (!Set.copyOf(existing.spec().members()).equals(Set.copyOf(wanted.members()))
        || !existing.spec().http().equals(wanted.http())) {
      throw refused(
          "the members of %s return to their former units, so they cannot change now"
              .formatted(existing.name()),
          "take the present file, and only change management: quorate file " + existing.name());
    }
  }

  private static boolean hasLeftHttp(MemberConfig member) {
    return member.conduct().formerUnit().filter(FormerUnit::usedHttp).isPresent()
        && !member.endpoints().usesHttp(Http::peers);
  }

  private static RuntimeException refused(String sentence, String remedy) {
    return Problem.of(Code.Q1321, sentence)
        .withState("nothing was changed")
        .withRemedy(remedy)
        .asException();
  }
}
