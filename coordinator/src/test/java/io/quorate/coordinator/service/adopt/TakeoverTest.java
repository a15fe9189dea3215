package io.quorate.coordinator.service.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.change.ClusterChanges.FileChange;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.Samples;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What speaks against managing a cluster, as its owner reads it. */
class TakeoverTest {
  private static final Instant NOW = Samples.NOW;
  private static final String FILE =
      """
      cluster: k8s
      management: watch
      version: 3.5.16
      members:
        - {name: a, host: node-1, address: 10.0.0.1}
        - {name: b, host: node-2, address: 10.0.0.2}
        - {name: c, host: node-3, address: 10.0.0.3}
      etcd:
        auto-compaction-mode: periodic
        auto-compaction-retention: 0
        election-timeout: 1000
        heartbeat-interval: 100
        quota-backend-bytes: 2147483648
      """;

  private final HostsWithEtcd hosts = new HostsWithEtcd();
  private final WatchedClusters watched =
      new WatchedClusters(
          hosts.context(), new AdoptionService(hosts.context(), hosts.operations()));
  private final Takeover takeover =
      new Takeover(
          hosts.context(), watched, hosts.operations(), (member, trusted) -> Optional.of("no"));

  /** Settings of all members, and what only the first one has. */
  private final SortedMap<String, String> settings =
      new TreeMap<>(
          Map.of(
              "data-dir", "/srv/etcd",
              "cert-file", "/ssl/etcd.pem",
              "key-file", "/ssl/key.pem",
              "trusted-ca-file", "/ssl/ca.pem",
              "peer-cert-file", "/ssl/etcd.pem",
              "peer-key-file", "/ssl/key.pem",
              "peer-trusted-ca-file", "/ssl/ca.pem"));

  private final SortedMap<String, String> ofFirst = new TreeMap<>();
  private final X509Certificate authority = authority();
  private X509Certificate authorityOfFirst = authority;
  private String group = "/system.slice/etcd.service";
  private String version = "3.5.16+dfsg";
  private String scheme = "https";

  private static X509Certificate authority() {
    return Authority.create("ca", KeyAlgorithm.ECDSA_P256, Duration.ofDays(9), NOW).certificate();
  }

  private FoundEtcd.Member listed(String name, int number) {
    String url = "%s://10.0.0.%d:".formatted(scheme, number);
    return new FoundEtcd.Member(
        "a" + number, name, false, List.of(url + "2380"), List.of(url + "2379"));
  }

  private void run() {
    List<FoundEtcd.Member> members = List.of(listed("a", 1), listed("b", 2), listed("c", 3));
    for (int number = 1; number <= 3; number++) {
      SortedMap<String, String> all = new TreeMap<>(settings);
      if (number == 1) {
        all.putAll(ofFirst);
      }
      String der =
          Base64.getEncoder()
              .encodeToString(Certificates.toDer(number == 1 ? authorityOfFirst : authority));
      hosts.run(
          "node-" + number,
          new FoundEtcd(
              new FoundEtcd.Launch(1, NOW, "etcd", "/etcd", group, "/"),
              all,
              List.of(
                  new FoundEtcd.Certificate("trusted-ca-file", "/ssl/ca.pem", "CN=ca", NOW, der),
                  new FoundEtcd.Certificate(
                      "peer-trusted-ca-file", "/ssl/ca.pem", "CN=ca", NOW, der)),
              Optional.of(
                  new FoundEtcd.Answer(version, "3.5.0", "c1", "a" + number, members, List.of())),
              ""));
    }
  }

  private List<String> obstacles(String file) {
    run();
    if (hosts.store.clusters().list().isEmpty()) {
      Changed unused =
          watched.apply(
              new FileChange(
                  FILE, "k8s.yaml", Optional.empty(), List.of(), List.of(), Optional.empty()),
              new Caller("ann", Role.OPERATOR));
    }
    ClusterSpec wanted = SpecFile.require(file.replace("watch", "manage"), "k8s.yaml");
    assertTrue(takeover.concerns(wanted));
    Problem problem =
        assertThrows(QuorateException.class, () -> takeover.prepare(wanted)).problem();
    assertEquals(Code.Q1321, problem.code());
    return problem.causes().isEmpty() ? List.of(problem.sentence()) : problem.causes();
  }

  private static final String ONE = "Quorate cannot manage k8s yet: ";

  @Test
  void aFileThatSaysSomethingElseIsRefused() {
    assertEquals(
        List.of(ONE + "quota-backend-bytes is 2147483648 in etcd, and 8589934592 in the file"),
        obstacles(FILE.replace("2147483648", "8589934592")));
    assertEquals(
        List.of(
            "a runs etcd 3.5.16+dfsg, and the file says 3.5.30",
            "b runs etcd 3.5.16+dfsg, and the file says 3.5.30",
            "c runs etcd 3.5.16+dfsg, and the file says 3.5.30"),
        obstacles(FILE.replace("3.5.16", "3.5.30")));
    assertEquals(
        List.of(
            "paths in the file are for new data, so they must not be the directories of a",
            "paths in the file are for new data, so they must not be the directories of b",
            "paths in the file are for new data, so they must not be the directories of c"),
        obstacles(FILE + "paths: {data: /srv/etcd}\n"));
  }

  /** Otherwise this member would be removed. */
  @Test
  void aMemberThatTheFileDoesNotHaveIsNotForgotten() {
    assertEquals(
        List.of(ONE + "the file does not have the member c"),
        obstacles(
            FILE.replace("  - {name: c, host: node-3, address: 10.0.0.3}\n", "")
                + "allowEvenMembers: true\n"));
  }

  @Test
  void whatTheFileCannotSayMustBeGivenUp() {
    settings.put("enable-v2", "true");
    assertTrue(obstacles(FILE).getFirst().endsWith("write: accept: [enable-v2]"));
    assertTrue(
        obstacles(FILE + "accept: [enable-v2]\n").getFirst().contains("the coordinator cannot"));
  }

  @Test
  void membersThatQuorateCannotRunAreNamed() {
    group = "/kubepods/besteffort/x";
    scheme = "http";
    ofFirst.put("data-dir", "/root/x");
    assertEquals(
        List.of(
            "a is started by a container, and not by a systemd unit",
            "a has the directory /root/x, which is used by the system or by other software",
            "b is started by a container, and not by a systemd unit",
            "c is started by a container, and not by a systemd unit"),
        obstacles(FILE + "http: [peers, clients]\n"));
  }

  @Test
  void theFileSaysWhereTheMembersUseHttp() {
    scheme = "http";
    assertEquals(
        List.of(ONE + "http is [peers, clients] in etcd, and [] in the file"), obstacles(FILE));
    settings.keySet().removeIf(setting -> setting.endsWith("-file"));
    assertTrue(
        obstacles(FILE + "http: [peers, clients]\n").getFirst().contains("the coordinator cannot"));
    scheme = "https";
    assertTrue(obstacles(FILE).contains("a has no peer-trusted-ca-file"));
  }

  /** It would otherwise become an authority for all members and clients. */
  @Test
  void aHostCannotAddAnAuthority() {
    authorityOfFirst = authority();
    assertEquals(
        List.of(
            "a and b trust different authorities for members",
            "a and c trust different authorities for members",
            "a and b trust different authorities for clients",
            "a and c trust different authorities for clients"),
        obstacles(FILE));
  }

  @Test
  void aCertificateThatIsNotAnAuthorityIsRefused() {
    authorityOfFirst =
        Authority.create("ca", KeyAlgorithm.ECDSA_P256, Duration.ofDays(9), NOW)
            .issue(
                CertificateTemplate.of(
                    "etcd", Duration.ofDays(9), CertificateTemplate.Usage.SERVER),
                authority.getPublicKey(),
                NOW);
    assertTrue(
        obstacles(FILE).getFirst().startsWith("a trusts no authority that Quorate can read"));
  }

  @Test
  void membersAreNamedAlsoIfNoneOfThemAnswers() {
    assertEquals(3, obstacles(FILE).size());
    List.of("node-1", "node-2", "node-3").forEach(hosts::disconnect);
    ClusterSpec wanted = SpecFile.require(FILE.replace("watch", "manage"), "k8s.yaml");
    assertEquals(
        "a does not run, or does not answer",
        assertThrows(QuorateException.class, () -> takeover.prepare(wanted))
            .problem()
            .causes()
            .getFirst());
  }
}
