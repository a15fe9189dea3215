package io.quorate.coordinator.store;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.DocumentStore.Document;
import io.quorate.coordinator.store.SetAside.Note;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the store when the coordinator starts, and finds the documents that the coordinator cannot
 * use.
 *
 * <ol>
 *   <li>{@link #read} reads all documents of the kinds that are held in memory. It sets aside those
 *       that cannot be read.
 *   <li>{@link #findStrange} also sets aside documents of unknown kinds. Otherwise nobody would
 *       notice that they are ignored.
 *   <li>{@link #notes} finds out to which clusters each of these documents belongs, because nothing
 *       may be changed in those clusters.
 * </ol>
 */
final class StoreLoader {
  private static final int PAGE = 500;

  /** Comes after every key in the order of characters. */
  private static final String END = "~";

  /**
   * Finds the names of clusters in a text that may not be valid JSON. Inside a JSON string the
   * quotes would have a backslash, so this always matches a real field.
   */
  private static final Pattern CLUSTER = Pattern.compile("\"cluster\":\"([a-z0-9-]{1,40})\"");

  private final DocumentStore documents;
  private final List<Unreadable> unreadable = new ArrayList<>();

  private record Unreadable(Document document, String reason) {}

  StoreLoader(DocumentStore documents) {
    this.documents = documents;
  }

  /** Reads a large store with all processors, because that shortens a failover. */
  void read(List<InMemoryRecords<?>> held) {
    boolean isLarge =
        documents.first(HostConfigs.KIND.begin(), HostConfigs.KIND.end(), PAGE).size() == PAGE;
    (isLarge ? held.parallelStream() : held.stream())
        .map(this::load)
        .toList()
        .forEach(unreadable::addAll);
  }

  private List<Unreadable> load(InMemoryRecords<?> records) {
    List<Unreadable> failed = new ArrayList<>();
    each(
        records.kind().begin(),
        records.kind().end(),
        document -> {
          try {
            records.load(document);
          } catch (IllegalArgumentException e) {
            failed.add(new Unreadable(document, SetAside.reason(e)));
          }
        });
    return failed;
  }

  /** Finds the documents whose keys are between the ranges of the known kinds. */
  void findStrange(List<Kind<?>> known) {
    String from = "";
    for (Kind<?> kind : known.stream().sorted(Comparator.comparing(Kind::begin)).toList()) {
      each(from, kind.begin(), this::strange);
      from = kind.end();
    }
    each(from, END, this::strange);
  }

  private void strange(Document document) {
    unreadable.add(new Unreadable(document, "records of this kind are unknown"));
  }

  private interface Reader {
    void read(Document document);
  }

  private void each(String from, String before, Reader reader) {
    String next = from;
    List<Document> page;
    do {
      page = documents.first(next, before, PAGE);
      page.forEach(reader::read);
      next = page.isEmpty() ? before : page.getLast().key() + "\0";
    } while (page.size() == PAGE);
  }

  List<String> keys() {
    return unreadable.stream().map(one -> one.document().key()).toList();
  }

  List<Note> notes(Clusters clusters, Instant now) {
    return unreadable.stream()
        .map(
            one -> {
              String key = one.document().key();
              Optional<HostName> host =
                  key.startsWith(HostConfigs.KIND.begin())
                      ? legal(key.substring(HostConfigs.KIND.begin().length()), HostName::of)
                      : Optional.empty();
              return new Note(
                  key,
                  false,
                  clusters(one.document(), host, clusters),
                  host,
                  one.reason(),
                  now,
                  false);
            })
        .toList();
  }

  /**
   * Returns the clusters that are named in the text or in the key, and the clusters that have a
   * member on the host.
   */
  private static List<ClusterName> clusters(
      Document document, Optional<HostName> host, Clusters clusters) {
    String[] key = document.key().split("/", -1);
    if (key[0].equals(ActivityLog.PLANS.name())) {
      return List.of(); // a cluster does not depend on its stored plans
    }
    Stream<String> named =
        Stream.concat(
            CLUSTER.matcher(document.text()).results().map((MatchResult found) -> found.group(1)),
            Clusters.IN_KEYS.contains(key[0]) && key.length > 1 ? Stream.of(key[1]) : Stream.of());
    Stream<ClusterName> withMember =
        clusters.list().stream()
            .filter(
                cluster ->
                    cluster.spec().members().stream()
                        .anyMatch(m -> host.equals(Optional.of(m.host()))))
            .map(Cluster::name);
    return Stream.concat(named.flatMap(name -> legal(name, ClusterName::of).stream()), withMember)
        .distinct()
        .sorted()
        .toList();
  }

  private static <T> Optional<T> legal(String text, Function<String, T> reader) {
    try {
      return Optional.of(reader.apply(text));
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }
}
