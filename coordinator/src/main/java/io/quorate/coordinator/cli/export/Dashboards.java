package io.quorate.coordinator.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.apiv1.codec.ApiJson;
import io.quorate.coordinator.apiv1.codec.Records;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** Writes dashboards for Grafana. They use the metrics of the coordinator and those of etcd. */
public final class Dashboards {
  private static final int WIDTH = 12;
  private static final int HEIGHT = 8;
  private static final String MEMBER = "{{etcd_member}}";
  private static final String CLUSTER = "{{etcd_cluster}}";

  private record Graph(String title, String unit, String legend, String query) {}

  private static final List<Graph> OF_ALL =
      List.of(
          new Graph(
              "Clusters by health", "none", "{{state}}", "sum by (state) (quorate_cluster_health)"),
          new Graph(
              "Agents that are not connected",
              "none",
              "agents",
              "count(quorate_agent_connected) - sum(quorate_agent_connected)"),
          new Graph(
              "Voters that can still fail, the lowest 20",
              "none",
              CLUSTER,
              "bottomk(20, quorate_cluster_failure_tolerance)"),
          new Graph(
              "Rollouts by state", "none", "{{state}}", "sum by (state) (quorate_rollout_state)"),
          new Graph(
              "Share of the quota in use, the highest 20",
              "percentunit",
              CLUSTER,
              "topk(20, max by (etcd_cluster) (etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes))"),
          new Graph(
              "Syncs, p99, the slowest 20",
              "s",
              "{{etcd_cluster}} {{host}}",
              "topk(20, quorate_disk_fsync_p99_seconds)"),
          new Graph(
              "Age of the newest snapshot, the oldest 20",
              "s",
              CLUSTER,
              "topk(20, time() - quorate_snapshot_timestamp_seconds)"),
          new Graph(
              "Validity left of certificates, the shortest 20",
              "s",
              CLUSTER,
              "bottomk(20, min by (etcd_cluster) (quorate_member_certificate_not_after_timestamp_seconds - time()))"));

  /** Each {@code {}} selects the cluster. */
  private static final List<Graph> OF_ONE =
      List.of(
          new Graph("Leader", "none", MEMBER, "etcd_server_is_leader{}"),
          new Graph(
              "Changes of the leader in 15 minutes",
              "none",
              MEMBER,
              "increase(etcd_server_leader_changes_seen_total{}[15m])"),
          new Graph("Writes", "ops", MEMBER, "rate(etcd_server_proposals_applied_total{}[5m])"),
          new Graph(
              "Entries behind the leader", "none", MEMBER, "quorate_member_raft_lag_entries{}"),
          new Graph(
              "Share of the quota in use",
              "percentunit",
              MEMBER,
              "etcd_mvcc_db_total_size_in_bytes{} / etcd_server_quota_backend_bytes{}"),
          new Graph(
              "Free in the database file",
              "bytes",
              MEMBER,
              "etcd_mvcc_db_total_size_in_bytes{} - etcd_mvcc_db_total_size_in_use_in_bytes{}"),
          new Graph(
              "Syncs of the WAL, p99", "s", MEMBER, p99("etcd_disk_wal_fsync_duration_seconds")),
          new Graph(
              "Commits of the database, p99",
              "s",
              MEMBER,
              p99("etcd_disk_backend_commit_duration_seconds")),
          new Graph(
              "Round trips to the peers, p99",
              "s",
              MEMBER,
              p99("etcd_network_peer_round_trip_time_seconds")),
          new Graph("Memory", "bytes", MEMBER, "process_resident_memory_bytes{}"),
          new Graph(
              "Free on the disks", "bytes", "{{host}} {{purpose}}", "quorate_disk_free_bytes{}"),
          new Graph(
              "Utilisation of the disks",
              "percentunit",
              "{{host}} {{purpose}}",
              "quorate_disk_busy_ratio{}"));

  // Grafana's format, as far as it is used.

  public record Dashboard(
      String uid,
      String title,
      int schemaVersion,
      String refresh,
      Templating templating,
      List<Panel> panels) {}

  public record Templating(List<Variable> list) {}

  public record Variable(String name, String type, String query) {}

  public record Panel(
      int id,
      String type,
      String title,
      Source datasource,
      GridPosition gridPos,
      FieldConfig fieldConfig,
      List<Target> targets) {}

  public record Source(String type, String uid) {}

  public record GridPosition(int x, int y, int w, int h) {}

  public record FieldConfig(FieldDefaults defaults, List<String> overrides) {}

  public record FieldDefaults(String unit) {}

  public record Target(String refId, String expr, String legendFormat) {}

  private Dashboards() {}

  static String ofAll() {
    return json("quorate", "etcd: all clusters", OF_ALL, "");
  }

  static String of(ClusterName cluster) {
    // Grafana allows 40 characters, and the name alone can have as many.
    String uid = UUID.nameUUIDFromBytes(("quorate/" + cluster).getBytes(UTF_8)).toString();
    return json(uid, "etcd: " + cluster, OF_ONE, "{etcd_cluster=\"%s\"}".formatted(cluster));
  }

  private static String p99(String histogram) {
    return "histogram_quantile(0.99, sum by (etcd_member, le) (rate(%s_bucket{}[5m])))"
        .formatted(histogram);
  }

  private static String json(String uid, String title, List<Graph> graphs, String selector) {
    List<Panel> panels =
        IntStream.range(0, graphs.size())
            .mapToObj(index -> panel(index, graphs.get(index), selector))
            .toList();
    Templating source = new Templating(List.of(new Variable("source", "datasource", "prometheus")));
    return ApiJson.indented(Records.tree(new Dashboard(uid, title, 39, "1m", source, panels)));
  }

  private static Panel panel(int index, Graph graph, String selector) {
    return new Panel(
        index + 1,
        "timeseries",
        graph.title(),
        new Source("prometheus", "${source}"),
        new GridPosition(index % 2 * WIDTH, index / 2 * HEIGHT, WIDTH, HEIGHT),
        new FieldConfig(new FieldDefaults(graph.unit()), List.of()),
        List.of(new Target("A", graph.query().replace("{}", selector), graph.legend())));
  }
}
