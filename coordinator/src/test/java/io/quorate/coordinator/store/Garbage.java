package io.quorate.coordinator.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.common.model.AgentPackage;
import io.quorate.common.model.AgentVersion;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.KeySpace;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.Release;
import io.quorate.common.model.SnapshotContent;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.store.DocumentStore.Document;
import io.quorate.coordinator.store.DocumentStore.Write;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Garbage in a store that has a record of each kind. The fields are read from the records, so a new
 * one is tried from its first day.
 */
public final class Garbage {
  public static final ClusterName PROD = ClusterName.of("prod");
  public static final ClusterName WEB = ClusterName.of("web");
  public static final HostName HOST = HostName.of("node-1");

  /** In the place of a field's value; the last ones are objects and lists. */
  public static final List<String> VALUES =
      List.of(
          "\"\"",
          "\"Not A Name!\\n\\u0000\"",
          "\"" + "x".repeat(100_000) + "\"",
          "null",
          "-1",
          "9223372036854775807",
          "1e999",
          "{}",
          "[]",
          "[null]",
          "[".repeat(400) + "]".repeat(400));

  private static final ObjectMapper JSON = new ObjectMapper();

  private Garbage() {}

  /** A field of a document; none for the whole text. */
  public record Place(String key, List<String> path) {
    @Override
    public String toString() {
      return key + " " + String.join(".", path);
    }
  }

  public static void fill(Store store) {
    for (ClusterName name : List.of(PROD, WEB)) {
      String text =
          """
          cluster: %s
          version: 3.5.30
          members:
            - {name: etcd-1, host: %s, address: 10.77.0.11}
          """
              .formatted(name, name.equals(PROD) ? "node-1" : "node-2");
      store
          .clusters()
          .create(
              new Clusters.Cluster(
                  name,
                  text,
                  SpecFile.require(text, "the test's file"),
                  Samples.intent(1),
                  0,
                  false,
                  Samples.NOW,
                  "ada"));
    }
    store
        .hosts()
        .save(
            new Hosts.Host(
                HOST,
                Hosts.State.JOINED,
                Hosts.Serials.first("0a"),
                Samples.NOW,
                Optional.empty()));
    store.hosts().addTokens(List.of(Samples.token("aa")));
    store
        .operators()
        .save(
            new Operators.Operator(
                "1f",
                "ada",
                "admin",
                Samples.NOW,
                "ann",
                Samples.NOW,
                Optional.empty(),
                Optional.empty()));
    MemberConfig.Id id = new MemberConfig.Id(PROD, MemberName.of("etcd-1"));
    store.hostConfigs().issue(Map.of(HOST, Samples.member(id)), Samples.NOW);
    store
        .operations()
        .add(
            new SentOperations.Sent(
                new Operation("snap-1", 1, Samples.NOW, new Operation.SaveSnapshot(id)),
                HOST,
                Optional.of(PROD),
                Optional.of(id.member()),
                Samples.NOW,
                Optional.empty(),
                Optional.empty()));
    store
        .operations()
        .finish(
            new OperationOutcome(
                "snap-1",
                1,
                new OperationOutcome.SavedSnapshot(
                    "ab".repeat(32), 1, new EtcdVersion(3, 5, 30), SnapshotContent.UNKNOWN)),
            Samples.NOW);
    store
        .releases()
        .add(
            new Releases.Entry(
                new Release(new EtcdVersion(3, 5, 30), "amd64", "ab".repeat(32), 9),
                new TreeMap<>(Map.of("etcd", "cd".repeat(32))),
                Samples.NOW,
                "ada"));
    store
        .agentPackages()
        .save(
            new AgentPackages.Entry(
                new AgentPackage(
                    AgentPackage.Format.DEB,
                    AgentVersion.parse("1.1.0"),
                    "amd64",
                    "ab".repeat(32),
                    9,
                    "a signature"),
                Samples.NOW,
                "ada"));
    store
        .snapshots()
        .save(
            new Snapshots.Snapshot(
                "snap-0",
                PROD,
                new Snapshots.Origin(id.member(), new EtcdVersion(3, 5, 30), 7),
                Samples.NOW,
                "ab".repeat(32),
                9,
                new SnapshotContent(1, 1, 1, Optional.of(new KeySpace(1, 1, 1))),
                Optional.of(Samples.NOW),
                Optional.of(new Snapshots.Drill(Samples.NOW, Duration.ofMillis(7)))));
    store.activity().addPlan(new ActivityLog.Plan("7f3c", PROD, "text", 1, Samples.NOW, "ada"));
    long rollout = store.activity().begin(Samples.rollout());
    store
        .activity()
        .save(
            new ActivityLog.StepEntry(
                rollout,
                1,
                "restart",
                "etcd-1",
                "restart etcd-1",
                ActivityLog.StepState.DONE,
                Samples.NOW,
                Optional.of(Samples.NOW),
                "done"));
    store.activity().add(Samples.event(Optional.of(PROD), "an event"));
    store.audit().append(Samples.NOW, "ada", "apply", "prod", "allowed", "");
    long unused = store.raiseEpoch();
  }

  /** All fields of all documents but those of the cluster {@link #WEB}. */
  public static List<Place> places(MemoryDocuments documents) throws IOException {
    List<Place> places = new ArrayList<>();
    for (Document document : documents.first("", "~", Integer.MAX_VALUE)) {
      if (!document.key().contains("/web")) {
        add(places, document.key(), List.of(), JSON.readTree(document.text()));
      }
    }
    return places;
  }

  private static void add(List<Place> places, String key, List<String> path, JsonNode node) {
    places.add(new Place(key, path));
    if (node instanceof ObjectNode object) {
      object
          .properties()
          .forEach(field -> add(places, key, longer(path, field.getKey()), field.getValue()));
    } else if (node instanceof ArrayNode array && !array.isEmpty()) {
      add(places, key, longer(path, "0"), array.get(0));
    }
  }

  private static List<String> longer(List<String> path, String name) {
    List<String> all = new ArrayList<>(path);
    all.add(name);
    return all;
  }

  /** A copy of the documents with this value in that place. */
  public static MemoryDocuments damaged(MemoryDocuments documents, Place place, String value)
      throws IOException {
    MemoryDocuments copy = new MemoryDocuments();
    for (Document document : documents.first("", "~", Integer.MAX_VALUE)) {
      String text =
          document.key().equals(place.key())
              ? damaged(document.text(), place.path(), value)
              : document.text();
      copy.commit(List.of(new Write(document.key(), Optional.of(text))), Map.of());
    }
    return copy;
  }

  private static String damaged(String text, List<String> path, String value) throws IOException {
    if (path.isEmpty()) {
      return value;
    }
    String mark = "the value to be replaced";
    JsonNode root = JSON.readTree(text);
    JsonNode parent = root;
    for (String name : path.subList(0, path.size() - 1)) {
      parent = parent instanceof ArrayNode ? parent.get(0) : parent.get(name);
    }
    if (parent instanceof ArrayNode array) {
      array.set(0, mark);
    } else if (parent instanceof ObjectNode object) {
      object.put(path.getLast(), mark);
    }
    return root.toString().replace('"' + mark + '"', value);
  }
}
