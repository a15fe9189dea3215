package io.quorate.coordinator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.store.DocumentStore.Document;
import io.quorate.coordinator.store.DocumentStore.Write;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every store of documents does. */
public abstract class DocumentStoreContract {
  private DocumentStore documents;

  protected abstract DocumentStore make();

  @BeforeEach
  void makeStore() {
    documents = make();
  }

  @AfterEach
  void closeStore() {
    documents.close();
  }

  private static Write put(String key, String text) {
    return new Write(key, Optional.of(text));
  }

  private static Write delete(String key) {
    return new Write(key, Optional.empty());
  }

  private static List<String> keys(List<Document> found) {
    return found.stream().map(Document::key).toList();
  }

  @Test
  void documentsAreWrittenReplacedAndDeletedTogether() {
    String text = "{\"a\": \"ümläut ☃ \uD83D\uDE00\n\"}";
    long first = documents.commit(List.of(put("a/1", text), put("a/2", "2")), Map.of());
    assertEquals(Optional.of(new Document("a/1", first, text)), documents.get("a/1"));
    assertEquals(Optional.empty(), documents.get("a"));

    long second = documents.commit(List.of(put("a/1", "new"), delete("a/2")), Map.of());
    assertTrue(second > first);
    assertEquals(Optional.of(new Document("a/1", second, "new")), documents.get("a/1"));
    assertEquals(Optional.empty(), documents.get("a/2"));
  }

  @Test
  void aRangeIsReadFromEitherEnd() {
    documents.commit(
        List.of(put("a/3", ""), put("b/1", ""), put("a/1", ""), put("a/2", ""), put("a0", "")),
        Map.of());
    assertEquals(List.of("a/1", "a/2", "a/3"), keys(documents.first("a/", "a0", 9)));
    assertEquals(List.of("a/1", "a/2"), keys(documents.first("a/", "a0", 2)));
    assertEquals(List.of("a/3", "a/2"), keys(documents.last("a/", "a0", 2)));
    assertEquals(List.of("a/2"), keys(documents.last("a/2", "a/3", 9)));
    assertEquals(List.of(), documents.first("a0", "a/", 9));
  }

  @Test
  void aCommitWithAnotherVersionThanExpectedChangesNothing() {
    long version = documents.commit(List.of(put("a", "1"), put("b", "1")), Map.of());
    for (Map<String, Long> wrong :
        List.of(Map.of("a", version + 1), Map.of("a", version, "b", 0L), Map.of("c", version))) {
      QuorateException refused =
          assertThrows(
              QuorateException.class,
              () -> documents.commit(List.of(put("a", "2"), delete("b")), wrong));
      assertEquals(Code.Q1315, refused.problem().code());
    }
    assertEquals(2, documents.first("", "~", 9).size());
    assertEquals("1", documents.get("a").orElseThrow().text());
    documents.commit(List.of(put("c", "1")), Map.of("a", version, "b", version, "c", 0L));
    assertEquals("1", documents.get("c").orElseThrow().text());
  }

  @Test
  void theLimitsAreThoseOfEtcd() {
    assertTrue(DocumentStore.fits(Collections.nCopies(100, put("a", "☃".repeat(3400)))));
    assertTrue(!DocumentStore.fits(Collections.nCopies(101, delete("a"))));
    assertTrue(!DocumentStore.fits(List.of(put("a", "☃".repeat(350_000)))));
  }

  @Test
  void theEndOfALongRangeIsFound() {
    List<String> all = IntStream.range(0, 2500).mapToObj("a/%012d"::formatted).toList();
    for (int from = 0; from < all.size(); from += 100) {
      documents.commit(
          all.subList(from, from + 100).stream().map(key -> put(key, "")).toList(), Map.of());
    }
    assertEquals(all, keys(documents.first("a/", "a0", Integer.MAX_VALUE)));
    assertEquals(List.of(all.getLast()), keys(documents.last("a/", "a0", 1)));
    assertEquals(
        all.subList(1851, 2101).reversed(), keys(documents.last(all.get(7), all.get(2101), 250)));
  }

  @Test
  void theLargestCommitIsAccepted() {
    List<Write> writes =
        IntStream.range(100, 200)
            .mapToObj(i -> put("k".repeat(197) + i, "x".repeat(10_285)))
            .toList();
    assertTrue(DocumentStore.fits(writes));
    documents.commit(writes, writes.stream().collect(Collectors.toMap(Write::key, write -> 0L)));
    assertEquals(100, documents.first("", "~", 200).size());
  }
}
