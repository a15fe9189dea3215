package io.quorate.coordinator.service.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.apiv1.FoundClusters;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Clusters;
import io.quorate.coordinator.store.Samples;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdoptionServiceTest {
  private final HostsWithEtcd hosts = new HostsWithEtcd();
  private final AdoptionService service = new AdoptionService(hosts.context(), hosts.operations());

  private String find(Optional<String> cluster, String... hosts) {
    FoundClusters found = service.find(new Requests.FindClusters(List.of(hosts), cluster));
    return found.clusters().stream().map(it -> it.name() + it.members().size()).toList()
        + " "
        + found.problems().stream().map(it -> it.code()).toList();
  }

  @Test
  void clustersAreToldApartByTheirIds() {
    hosts.run(
        "node-1",
        HostsWithEtcd.etcd("c1", "a", "k8s", "a", "b"),
        HostsWithEtcd.etcd("c2", "x", "etcd-cluster", "x"));
    hosts.run("node-2", HostsWithEtcd.etcd("c1", "b", "k8s", "a", "b"));
    assertEquals("[etcd1, k8s2] []", find(Optional.empty(), "node-1", "node-2"));
    assertEquals("[k8s2] []", find(Optional.of("k8s"), "node-1", "node-2"));
    assertEquals("[mine2] []", find(Optional.of("mine"), "node-2"));
    assertEquals(
        Code.Q1314,
        assertThrows(QuorateException.class, () -> find(Optional.of("mine"), "node-1"))
            .problem()
            .code());
  }

  /** With etcd's defaults, separate clusters get the same ids. */
  @Test
  void aMemberThatRunsTwiceIsTwoClusters() {
    hosts.run("node-1", HostsWithEtcd.etcd("c1", "a", "", "a"));
    hosts.run("node-2", HostsWithEtcd.etcd("c1", "a", "", "a"));
    assertEquals(
        "these hosts belong to different clusters: etcd on [node-1], etcd-2 on [node-2]",
        refusal("node-1", "node-2"));
    assertEquals("[etcd-21] []", find(Optional.of("etcd-2"), "node-1", "node-2"));
  }

  @Test
  void aHostOfAManagedClusterIsRefusedUnlessAnotherEtcdRunsThere() {
    String file =
        "{cluster: prod, version: 3.5.30, members: [{name: a, host: node-1, address: 10.0.0.1}]}";
    hosts
        .store
        .clusters()
        .create(
            new Clusters.Cluster(
                ClusterName.of("prod"),
                file,
                SpecFile.require(file, "prod.yaml"),
                Samples.intent(1),
                1,
                false,
                Samples.NOW,
                "ann"));
    hosts.run("node-1");
    assertEquals(
        "node-1 belongs to the managed cluster prod, and no other etcd runs there",
        refusal("node-1"));

    hosts.run("node-1", HostsWithEtcd.etcd("c1", "a", "k8s", "a"));
    assertEquals("[k8s1] []", find(Optional.empty(), "node-1"));
  }

  private String refusal(String... named) {
    Problem problem =
        assertThrows(QuorateException.class, () -> find(Optional.empty(), named)).problem();
    assertEquals(Code.Q1324, problem.code());
    return problem.sentence();
  }

  @Test
  void answersThatMakeNoSenseAreProblems() {
    hosts.run(
        "node-1", HostsWithEtcd.etcd("c1", "a", "k8s"), HostsWithEtcd.etcd("c1", "a", "k8s", "b"));
    assertEquals("[] [Q2020, Q2020]", find(Optional.empty(), "node-1"));
    hosts.answer("node-1", new OperationOutcome.Failed(Code.Q2002, "unknown task", ""));
    assertEquals("[] [Q2002]", find(Optional.empty(), "node-1"));
  }

  @Test
  void onlyConnectedHostsAreAsked() {
    hosts.run("node-1");
    for (String host : List.of("node-2", "")) {
      assertThrows(QuorateException.class, () -> find(Optional.empty(), "node-1", host));
    }
    assertThrows(QuorateException.class, () -> find(Optional.empty()));
    assertEquals("[] []", find(Optional.empty(), "node-1"));
  }
}
