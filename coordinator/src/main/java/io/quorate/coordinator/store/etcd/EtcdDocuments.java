package io.quorate.coordinator.store.etcd;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.etcd.EtcdKeys.Delete;
import io.quorate.coordinator.etcd.EtcdKeys.Entry;
import io.quorate.coordinator.etcd.EtcdKeys.Mutation;
import io.quorate.coordinator.etcd.EtcdKeys.Page;
import io.quorate.coordinator.etcd.EtcdKeys.Put;
import io.quorate.coordinator.etcd.EtcdKeys.Range;
import io.quorate.coordinator.store.DocumentStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Stores each document as one encrypted value in etcd. Whoever can write to etcd but lacks the key
 * cannot forge a document: its text is then {@link #UNREADABLE}.
 */
public final class EtcdDocuments implements DocumentStore {
  public static final String RECORDS = "records/";
  public static final String PKI = "pki/";
  public static final String UNREADABLE = "not encrypted with the key of the store";

  private static final int PAGE = 100;

  /**
   * To read backwards, etcd loads and sorts the whole range. So the range may have only so many
   * keys that are not wanted.
   */
  private static final int SURPLUS = 1000;

  private static final int LONGEST_KEY = 256;
  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9._/-]{1,250}");

  /** The store could not write its note about an unreadable document with a longer key. */
  private static final int LONGEST_UNREADABLE_KEY = 200;

  private final EtcdStore store;
  private final String prefix;
  private final long revision;
  private final Optional<Term> term;

  EtcdDocuments(EtcdStore store, String prefix, long revision, Optional<Term> term) {
    this.store = store;
    this.prefix = ControlKeys.STATE + prefix;
    this.revision = revision;
    this.term = term;
  }

  @Override
  public Optional<Document> get(String key) {
    return first(key, key + "\0", 1).stream().findFirst();
  }

  @Override
  public List<Document> first(String from, String before, int limit) {
    return readPages(from, before, limit, false);
  }

  @Override
  public List<Document> last(String from, String before, int limit) {
    return readPages(startOfLast(from, before, limit), before, limit, true);
  }

  private List<Document> readPages(String from, String before, int limit, boolean backwards) {
    List<Document> found = new ArrayList<>();
    String begin = from;
    String end = before;
    while (found.size() < limit) {
      Page page = read(begin, end, Math.min(PAGE, limit - found.size()), backwards);
      page.entries().forEach(entry -> document(entry).ifPresent(found::add));
      if (page.entries().isEmpty() || page.entries().size() >= page.count()) {
        break;
      }
      String reached = page.entries().getLast().key().substring(prefix.length());
      begin = backwards ? begin : reached + "\0";
      end = backwards ? reached : end;
    }
    return found;
  }

  /**
   * Finds a later begin of the range that still leaves enough keys, by a binary search for each of
   * its characters.
   */
  private String startOfLast(String from, String before, int wanted) {
    long count = read(from, before, 0, false).count();
    String start = "";
    while (count - wanted > SURPLUS && start.length() < LONGEST_KEY) {
      int character = 0;
      for (int bit = 64; bit > 0; bit /= 2) {
        String tried = start + (char) (character + bit);
        long left = tried.compareTo(from) <= 0 ? count : read(tried, before, 0, false).count();
        if (left >= wanted) {
          character += bit;
          count = left;
        }
      }
      start += (char) character;
    }
    return start.compareTo(from) > 0 ? start : from;
  }

  private Page read(String from, String before, int limit, boolean backwards) {
    if (from.compareTo(before) >= 0) {
      return new Page(List.of(), 0, revision);
    }
    Range range = new Range(prefix + from, prefix + before, limit, backwards, revision);
    return term.isPresent() ? term.get().read(range) : store.read(range, () -> true);
  }

  private Optional<Document> document(Entry entry) {
    String key = entry.key().substring(prefix.length());
    Optional<String> text = store.key().decrypt(entry.key(), entry.value());
    boolean isPossible =
        KEY.matcher(key).matches() && (text.isPresent() || key.length() <= LONGEST_UNREADABLE_KEY);
    return isPossible
        ? Optional.of(new Document(key, entry.revision(), text.orElse(UNREADABLE)))
        : Optional.empty();
  }

  @Override
  public long commit(List<Write> writes, Map<String, Long> expectedVersions) {
    Map<String, Long> expected = new HashMap<>();
    expectedVersions.forEach((key, version) -> expected.put(prefix + key, version));
    return term.orElseThrow(
            () ->
                Problem.of(Code.Q1325, "only the active coordinator writes to the store")
                    .asException())
        .write(expected, writes.stream().map(this::mutation).toList());
  }

  private Mutation mutation(Write write) {
    String key = prefix + write.key();
    return write.text().isPresent()
        ? new Put(key, store.key().encrypt(key, write.text().get()), 0)
        : new Delete(key, key + "\0");
  }

  @Override
  public Optional<ClusterName> cluster() {
    return term.flatMap(it -> it.installation().managed()).map(Installation.Managed::cluster);
  }

  @Override
  public void close() {}
}
