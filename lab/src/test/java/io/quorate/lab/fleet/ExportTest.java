package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.lab.CommandOutcome;
import io.quorate.lab.LabCommands;
import io.quorate.lab.LabHost;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives the exports to the real programs. */
@Tag("lab")
@Tag("soak")
class ExportTest {
  private static LabFleet fleet;
  private static ClusterFile prod;
  private static Path directory;

  private final List<Process> servers = new ArrayList<>();

  @BeforeAll
  static void up() {
    fleet = LabFleet.up(3, "3.5.30");
    directory = fleet.lab().directory();
    prod =
        ClusterFile.of("prod", "3.5.30", fleet.lab().hosts())
            .with(
                "certificates",
                "{names: [etcd.example, h1.etcd.example, h2.etcd.example, h3.etcd.example, 10.77.0.1]}");
    Proof.succeeded(fleet.apply(prod));
    fleet.quorate("snapshot", "save", "prod").orThrow();
  }

  @AfterAll
  static void down() {
    fleet.down();
  }

  @AfterEach
  void stopServers() {
    for (Process server : servers) {
      server.descendants().forEach(ProcessHandle::destroyForcibly);
      server.destroyForcibly();
    }
  }

  private static String export(String program, String... more) {
    return fleet
            .quorate(
                Stream.concat(Stream.of("export", program, "prod"), Stream.of(more))
                    .toArray(String[]::new))
            .orThrow()
        + "\n";
  }

  private static String write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private static void run(String... command) {
    fleet.lab().run(Await.PATIENCE, LabCommands.tool(command).toArray(String[]::new)).orThrow();
  }

  private void serve(String... command) throws IOException {
    servers.add(
        fleet
            .lab()
            .process(LabCommands.tool(command).toArray(String[]::new))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(command[0] + ".log").toFile())
            .start());
  }

  private static String log(String program) {
    return fleet
        .lab()
        .run(Await.PATIENCE, "cat", directory.resolve(program + ".log").toString())
        .out();
  }

  private static void await(String what, String program, BooleanSupplier condition) {
    Await.until(what, Duration.ofMinutes(1), condition, () -> log(program));
  }

  @Test
  void haproxyLeavesOutAMemberThatDoesNotServe() throws IOException {
    String file =
        write(
            "haproxy.cfg",
            export("haproxy", "--bind=10.77.0.1:2379", "--out=" + directory.resolve("haproxy")));
    run("haproxy", "-c", "-f", file);
    serve("haproxy", "-db", "-f", file);
    LabHost lonely = fleet.lab().host(3);
    try {
      lonely.cutFrom(fleet.lab().host(1));
      lonely.cutFrom(fleet.lab().host(2));
      await("the member is left out", "haproxy", () -> log("haproxy").contains("etcd-h3 is DOWN"));
      ClusterFile balanced = prod.withHosts(List.of());
      await(
          "the others serve",
          "haproxy",
          () ->
              fleet
                  .etcdctl(balanced, "--endpoints=https://10.77.0.1:2379", "put", "x", "y")
                  .succeeded());
      for (int request = 0; request < 6; request++) {
        fleet.etcdctl(balanced, "--endpoints=https://10.77.0.1:2379", "put", "x", "y").orThrow();
      }
    } finally {
      fleet.lab().hosts().forEach(LabHost::heal);
    }
    Proof.healthy(fleet, prod);
  }

  @Test
  void etcdctlFindsTheClusterInTheDns() throws IOException {
    String zone =
        write(
            "zone",
            "etcd.example. 300 IN SOA ns.example. admin.example. 1 1 1 1 1\n" + export("dns"));
    serve(
        "nsd",
        "-d",
        "-c",
        write(
            "nsd.conf",
            """
        server:
          ip-address: 10.77.0.1
          username: ""
          pidfile: ""
          database: ""
          zonesdir: "%1$s"
          zonelistfile: "%1$s/zones"
          xfrdfile: "%1$s/transfers"
          xfrdir: "%1$s"
        remote-control:
          control-enable: no
        zone:
          name: etcd.example
          zonefile: "%2$s"
        """
                .formatted(directory, zone)));
    LabHost host = fleet.lab().host(1);
    host.run("sh", "-ec", "rm -f /etc/resolv.conf; echo nameserver 10.77.0.1 > /etc/resolv.conf")
        .orThrow();
    // The client uses the files that kubeadm would.
    assertTrue(
        export("kubeadm", "--out=" + host.file("/root/k8s"), "--certs=/root/k8s")
            .contains("keyFile: /root/k8s/client.key"));
    await(
        "the zone is served",
        "nsd",
        () -> host.run("getent", "hosts", "h2.etcd.example").succeeded());

    for (boolean isInsecure : List.of(true, false)) {
      // Without the records, etcdctl would use this endpoint, where nothing listens.
      CommandOutcome members =
          host.run(
              "/etc/etcd/prod/release/etcdctl",
              "--discovery-srv=etcd.example",
              "--endpoints=127.0.0.1:1",
              "--insecure-discovery=" + isInsecure,
              "--cacert=/root/k8s/ca.crt",
              "--cert=/root/k8s/client.crt",
              "--key=/root/k8s/client.key",
              "member",
              "list");
      Trial.said(members, 0, "etcd-h1", "etcd-h2", "etcd-h3");
    }
  }

  @Test
  void theLinesForHostsResolve() {
    LabHost host = fleet.lab().host(2);
    host.run("sh", "-c", "printf %s \"$0\" >> /etc/hosts", export("hosts")).orThrow();

    assertTrue(host.run("getent", "hosts", "etcd-h3").orThrow().startsWith("10.77.0.13"));
  }

  private static boolean hasData(String query) {
    CommandOutcome answer =
        fleet
            .lab()
            .run(
                Await.PATIENCE,
                "curl",
                "-fsS",
                "--noproxy",
                "*",
                "--data-urlencode",
                "query=" + query,
                "http://10.77.0.1:9090/api/v1/query");
    return answer.succeeded()
        && !new JsonObject(answer.out()).getJsonObject("data").getJsonArray("result").isEmpty();
  }

  @Test
  void prometheusHasDataForEachGraph() throws IOException {
    String coordinator =
        """
          - job_name: quorate
            scheme: https
            tls_config: {ca_file: %1$s/ca.crt, cert_file: %1$s/operator.crt, key_file: %1$s/operator.key}
            static_configs: [{targets: ['%2$s']}]
        global: {scrape_interval: 1s}
        rule_files: [%3$s]
        """
            .formatted(
                fleet.coordinator().data().resolve("operator"),
                LabFleet.ADDRESS,
                fleet.lab().checkout().resolve("docs/reference/prometheus-rules.yaml"));
    String file =
        write(
            "prometheus.yaml",
            export("prometheus", "--out=" + directory.resolve("prometheus")) + coordinator);
    run("promtool", "check", "config", file);
    serve(
        "prometheus",
        "--config.file=" + file,
        "--storage.tsdb.path=" + directory.resolve("series"),
        "--web.listen-address=10.77.0.1:9090");

    for (String dashboard :
        List.of(export("grafana"), fleet.quorate("export", "grafana").orThrow())) {
      for (JsonObject panel : Proof.objects(new JsonObject(dashboard).getJsonArray("panels"))) {
        String query = panel.getJsonArray("targets").getJsonObject(0).getString("expr");
        await(query + " has data", "prometheus", () -> hasData(query));
      }
    }
  }
}
