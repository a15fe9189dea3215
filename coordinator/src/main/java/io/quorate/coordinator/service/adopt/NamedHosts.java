package io.quorate.coordinator.service.adopt;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.coordinator.service.adopt.FoundMember.EtcdOnHost;
import io.quorate.coordinator.store.Clusters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Refuses hosts that were probably named by mistake in {@code quorate adopt}. */
final class NamedHosts {
  private NamedHosts() {}

  /** A host with a managed member is accepted if another etcd runs there, too. */
  static void refuseManaged(
      List<HostName> answered, List<EtcdOnHost> found, List<Clusters.Cluster> known) {
    for (HostName host : answered) {
      Optional<Clusters.Cluster> managed =
          known.stream()
              .filter(it -> !it.spec().isWatched())
              .filter(it -> it.spec().members().stream().anyMatch(m -> m.host().equals(host)))
              .findFirst();
      if (managed.isPresent() && !hosts(found).contains(host)) {
        throw Problem.of(
                Code.Q1324,
                "%s belongs to the managed cluster %s, and no other etcd runs there"
                    .formatted(host, managed.get().name()))
            .withState("nothing was changed")
            .withRemedy("leave out " + host)
            .asException();
      }
    }
  }

  /** Several clusters are accepted if one of them runs on all their hosts. */
  static void refuseUnrelated(Map<ClusterName, List<EtcdOnHost>> clusters) {
    Set<HostName> all = hosts(clusters.values().stream().flatMap(List::stream).toList());
    if (clusters.size() > 1
        && clusters.values().stream().map(NamedHosts::hosts).noneMatch(all::equals)) {
      String each =
          clusters.entrySet().stream()
              .map(it -> "%s on %s".formatted(it.getKey(), hosts(it.getValue())))
              .collect(Collectors.joining(", "));
      throw Problem.of(Code.Q1324, "these hosts belong to different clusters: " + each)
          .withState("nothing was changed")
          .withRemedy("name only the hosts of one cluster, or choose one with --cluster NAME")
          .asException();
    }
  }

  private static Set<HostName> hosts(List<EtcdOnHost> processes) {
    return processes.stream().map(EtcdOnHost::host).collect(Collectors.toCollection(TreeSet::new));
  }
}
