package io.quorate.coordinator.store;

import io.quorate.coordinator.store.DocumentStore.Document;
import io.quorate.coordinator.store.StoreChanges.Change;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Holds all records of one kind in memory. Each change is first written to the disk. {@link
 * OnDiskRecords} is for the kinds that are not held in memory.
 */
final class InMemoryRecords<T extends Record> {
  private final Kind<T> kind;
  private final StoreChanges changes;
  private final Function<T, Collection<String>> groups;
  private final NavigableMap<String, T> byId = new TreeMap<>();
  private final Map<String, SortedSet<String>> idsByGroup = new HashMap<>();

  /** The versions of the documents by key, also of documents that cannot be read. */
  private final Map<String, Long> versions = new HashMap<>();

  InMemoryRecords(StoreChanges changes, Kind<T> kind) {
    this(changes, kind, record -> List.of());
  }

  /**
   * @param groups returns the groups of a record, for example the name of its cluster. {@link #in}
   *     finds the records of a group without a search through all records
   */
  InMemoryRecords(StoreChanges changes, Kind<T> kind, Function<T, Collection<String>> groups) {
    this.changes = changes;
    this.kind = kind;
    this.groups = groups;
  }

  Kind<T> kind() {
    return kind;
  }

  /**
   * Adds the record of a document that was read when the coordinator started. Throws an {@link
   * IllegalArgumentException} if the document does not contain a record of this kind.
   */
  void load(Document document) {
    versions.put(document.key(), document.version());
    T record = kind.read(document);
    show(kind.id().apply(record), record);
  }

  Optional<T> get(String id) {
    return changes.read(() -> Optional.ofNullable(byId.get(id)));
  }

  int count() {
    return changes.read(byId::size);
  }

  /** Returns all records in the order of their ids. */
  List<T> all() {
    return changes.read(() -> List.copyOf(byId.values()));
  }

  /** Returns the records of one group in the order of their ids. */
  List<T> in(String group) {
    return changes.read(
        () ->
            idsByGroup.getOrDefault(group, new TreeSet<>()).stream()
                .flatMap(id -> Optional.ofNullable(byId.get(id)).stream())
                .toList());
  }

  /** True if there is a document under this id that cannot be read. */
  boolean isUnreadable(String id) {
    return changes.unreadable().contains(kind.begin() + id);
  }

  /** Adds the record, or replaces the record with the same id. */
  void put(Change change, T record) {
    String id = kind.id().apply(record);
    write(change, id, Optional.of(record));
  }

  /**
   * Removes the record with this id, also if it cannot be read. Does nothing if there is no such
   * record.
   */
  void remove(Change change, String id) {
    if (versions.containsKey(kind.begin() + id)) {
      write(change, id, Optional.empty());
    }
  }

  private void write(Change change, String id, Optional<T> record) {
    String key = kind.key(id);
    change.write(key, record.map(RecordJson::write));
    change.expect(key, versions.getOrDefault(key, 0L));
    change.afterwards(
        version -> {
          hide(id);
          if (record.isPresent()) {
            versions.put(key, version);
            show(id, record.get());
          } else {
            versions.remove(key);
          }
        });
  }

  private void show(String id, T record) {
    byId.put(id, record);
    for (String group : groups.apply(record)) {
      idsByGroup.computeIfAbsent(group, name -> new TreeSet<>()).add(id);
    }
  }

  private void hide(String id) {
    T record = byId.remove(id);
    if (record != null) {
      for (String group : groups.apply(record)) {
        idsByGroup.computeIfPresent(
            group, (name, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
      }
    }
  }
}
