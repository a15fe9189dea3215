package io.quorate.coordinator.store;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.StoreChanges.Change;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores the clusters: their cluster files and specifications, the coordinator's intent, and all
 * revisions.
 */
public final class Clusters {
  static final Kind<Cluster> KIND =
      new Kind<>("cluster", Cluster.class, cluster -> cluster.name().value());
  private static final Kind<StoredRevision> REVISIONS =
      new Kind<>("revision", StoredRevision.class, StoredRevision::id);

  /**
   * The kinds of records whose ids begin with the name of a cluster. {@link StoreLoader} uses them
   * to find the cluster of a record that cannot be read.
   */
  static final Set<String> IN_KEYS =
      Set.of("cluster", "revision", "operation", "snapshot", "rollout");

  private static final String ON_HOST = "on ";
  private static final String WITH_TEXT = "text ";

  private final StoreChanges changes;
  private final InMemoryRecords<Cluster> clusters;
  private final OnDiskRecords<StoredRevision> revisions;
  private final SetAside setAside;

  /**
   * @param text the cluster file
   * @param spec the cluster specification: what the file said when it was applied, with the
   *     defaults of that time. It is stored, so that a new version of Quorate can neither refuse
   *     the file nor change a default for it
   * @param applied the last revision that was completely applied
   * @param deleting true while the members are being stopped and their data is set aside
   * @param processUsers who ran the process of each member when Quorate found it; empty for a
   *     cluster that Quorate has set up. Members whose host has no agent are missing
   * @param formerAuthorities which authorities the members and clients of such a cluster trust
   */
  public record Cluster(
      ClusterName name,
      String text,
      ClusterSpec spec,
      Intent intent,
      long applied,
      boolean deleting,
      Instant changed,
      String by,
      Optional<SortedMap<MemberName, String>> processUsers,
      Optional<FormerUnit.Authorities> formerAuthorities) {
    /** A cluster that Quorate has set up. */
    public Cluster(
        ClusterName name,
        String text,
        ClusterSpec spec,
        Intent intent,
        long applied,
        boolean deleting,
        Instant changed,
        String by) {
      this(
          name,
          text,
          spec,
          intent,
          applied,
          deleting,
          changed,
          by,
          Optional.empty(),
          Optional.empty());
    }

    public Cluster withIntent(Intent other) {
      return with(text, spec, other, applied, deleting, changed, by);
    }

    public Cluster withApplied(long revision) {
      return with(text, spec, intent, revision, deleting, changed, by);
    }

    /** Returns the cluster with another cluster file. */
    public Cluster revised(String file, ClusterSpec wanted, Intent other, Instant at, String who) {
      return with(file, wanted, other, applied, deleting, at, who);
    }

    public Cluster withDeletion(Intent other, Instant at, String who) {
      return with(text, spec, other, applied, true, at, who);
    }

    public Cluster withFormerAuthorities(FormerUnit.Authorities others) {
      return new Cluster(
          name,
          text,
          spec,
          intent,
          applied,
          deleting,
          changed,
          by,
          processUsers,
          Optional.of(others));
    }

    private Cluster with(
        String file,
        ClusterSpec wanted,
        Intent other,
        long revision,
        boolean isDeleting,
        Instant at,
        String who) {
      return new Cluster(
          name,
          file,
          wanted,
          other,
          revision,
          isDeleting,
          at,
          who,
          processUsers,
          formerAuthorities);
    }
  }

  /** A cluster specification that was applied, with its cluster file. */
  public record Revision(long revision, String text, ClusterSpec spec, Instant at, String by) {}

  /**
   * @param number counts all revisions under this cluster name. It continues when a cluster is
   *     deleted and created again, while the revision starts again
   * @param revision empty if the record cannot be read
   */
  private record StoredRevision(ClusterName cluster, long number, Optional<Revision> revision) {
    private String id() {
      return ids(cluster) + "%010d".formatted(number);
    }

    private static String ids(ClusterName cluster) {
      return cluster + "/";
    }

    private static StoredRevision unreadable(String id, String reason) {
      String[] key = id.split("/", -1);
      return new StoredRevision(
          ClusterName.of(key[0]),
          key[key.length - 1].matches("[0-9]{10}") ? Long.parseLong(key[key.length - 1]) : 0,
          Optional.empty());
    }
  }

  Clusters(StoreChanges changes, SetAside setAside) {
    this.changes = changes;
    this.setAside = setAside;
    this.clusters = new InMemoryRecords<>(changes, KIND, Clusters::groups);
    this.revisions = new OnDiskRecords<>(changes, REVISIONS, StoredRevision::unreadable);
  }

  private static List<String> groups(Cluster cluster) {
    return Stream.concat(
            Stream.of(WITH_TEXT + cluster.text().hashCode()),
            cluster.spec().members().stream().map(member -> ON_HOST + member.host()))
        .toList();
  }

  List<InMemoryRecords<?>> held() {
    return List.of(clusters);
  }

  static List<Kind<?>> stored() {
    return List.of(REVISIONS);
  }

  public List<Cluster> list() {
    return clusters.all();
  }

  /** Returns the clusters whose specification has a member on this host. */
  public List<Cluster> on(HostName host) {
    return clusters.in(ON_HOST + host);
  }

  public Optional<Cluster> find(ClusterName name) {
    return clusters.get(name.value());
  }

  /**
   * Returns the stored specification of the cluster that has exactly this cluster file, if there is
   * one. It can differ from what the file would mean today, because the defaults may have changed.
   */
  public Optional<ClusterSpec> specAppliedFrom(String text) {
    return clusters.in(WITH_TEXT + text.hashCode()).stream()
        .filter(cluster -> cluster.text().equals(text))
        .findFirst()
        .map(Cluster::spec);
  }

  /**
   * Adds a new cluster. Refuses with Q1304 if there is already a cluster with this name, and with
   * Q3027 if there is one whose record cannot be read.
   */
  public void create(Cluster cluster) {
    changes.make(
        change -> {
          if (find(cluster.name()).isPresent()) {
            throw Problem.of(
                    Code.Q1304, "there is a cluster '%s' already".formatted(cluster.name()))
                .withState("nothing was changed")
                .asException();
          }
          refuseIfUnreadable(cluster.name());
          clusters.put(change, cluster);
          remember(change, cluster);
          return cluster;
        });
  }

  /**
   * The members of a cluster still run when its record cannot be read. A new cluster with the same
   * name would harm them.
   */
  private void refuseIfUnreadable(ClusterName name) {
    if (clusters.isUnreadable(name.value())
        || setAside.of(name).stream().anyMatch(SetAside.Entry::isCluster)) {
      throw Problem.of(
              Code.Q3027,
              "there is a cluster '%s' already, whose record cannot be read".formatted(name))
          .withState("nothing was changed")
          .withRemedy("quorate explain Q3027")
          .asException();
    }
  }

  /**
   * Changes a cluster. If the function throws an exception, nothing is written. If the revision
   * changes, the new one is added to the history.
   */
  public Cluster update(ClusterName name, UnaryOperator<Cluster> function) {
    return changes.make(change -> update(change, name, function));
  }

  Cluster update(Change change, ClusterName name, UnaryOperator<Cluster> function) {
    Cluster before =
        find(name)
            .orElseThrow(
                () ->
                    Problem.of(Code.Q1303, "there is no cluster '%s'".formatted(name))
                        .withRemedy("quorate status")
                        .asException());
    Cluster after = function.apply(before);
    if (!after.name().equals(name)) {
      throw new IllegalArgumentException("a cluster keeps its name");
    }
    clusters.put(change, after);
    if (after.intent().revision() != before.intent().revision()) {
      remember(change, after);
    }
    return after;
  }

  private void remember(Change change, Cluster cluster) {
    String ids = StoredRevision.ids(cluster.name());
    long number =
        revisions.last(ids, ids + "~", 1).stream().mapToLong(StoredRevision::number).sum() + 1;
    revisions.put(
        change,
        new StoredRevision(
            cluster.name(),
            number,
            Optional.of(
                new Revision(
                    cluster.intent().revision(),
                    cluster.text(),
                    cluster.spec(),
                    cluster.changed(),
                    cluster.by()))));
  }

  /** Removes the record of a cluster. Its history and its rollouts are kept. */
  public void delete(ClusterName name) {
    changes.make(
        change -> {
          delete(change, name);
          return name;
        });
  }

  void delete(Change change, ClusterName name) {
    clusters.remove(change, name.value());
  }

  /**
   * Returns all revisions under this cluster name, the newest first. Revisions that cannot be read
   * are left out.
   */
  public List<Revision> history(ClusterName name) {
    String ids = StoredRevision.ids(name);
    return revisions.last(ids, ids + "~", Integer.MAX_VALUE).stream()
        .flatMap(stored -> stored.revision().stream())
        .toList();
  }
}
