package io.quorate.coordinator.store;

import io.quorate.coordinator.store.DocumentStore.Document;
import io.quorate.coordinator.store.StoreChanges.Change;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Reads the records of one kind from the disk whenever they are needed. This is for kinds with very
 * many records, which are mostly for people to read. {@link InMemoryRecords} is for the other
 * kinds.
 *
 * @param unreadable creates a substitute for a record that cannot be read, from its id and the
 *     reason
 */
record OnDiskRecords<T extends Record>(
    StoreChanges changes, Kind<T> kind, BiFunction<String, String, T> unreadable) {

  /**
   * Returns the first records whose ids are in a range. If {@code before} is empty, the range has
   * no end.
   */
  List<T> first(String from, String before, int limit) {
    return read(changes.documents().first(kind.begin() + from, end(before), limit));
  }

  /** Returns the last records of such a range, the last one first. */
  List<T> last(String from, String before, int limit) {
    return read(changes.documents().last(kind.begin() + from, end(before), limit));
  }

  /**
   * Like {@link #last}, but first looks only at the ids from {@code likelyFrom} on. etcd is slow to
   * find the end of a long range.
   */
  List<T> last(String from, String likelyFrom, String before, int limit) {
    List<T> found = likelyFrom.compareTo(from) > 0 ? last(likelyFrom, before, limit) : List.of();
    return found.size() == limit ? found : last(from, before, limit);
  }

  private String end(String before) {
    return before.isEmpty() ? kind.end() : kind.begin() + before;
  }

  private List<T> read(List<Document> documents) {
    return documents.stream().map(this::read).toList();
  }

  T read(Document document) {
    try {
      return kind.read(document);
    } catch (IllegalArgumentException e) {
      return unreadable.apply(document.key().substring(kind.begin().length()), SetAside.reason(e));
    }
  }

  void put(Change change, T record) {
    change.write(kind.key(kind.id().apply(record)), Optional.of(RecordJson.write(record)));
  }

  void remove(Change change, T record) {
    change.write(kind.key(kind.id().apply(record)), Optional.empty());
  }
}
