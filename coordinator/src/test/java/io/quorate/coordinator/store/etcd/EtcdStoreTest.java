package io.quorate.coordinator.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberName;
import io.quorate.common.pki.Pin;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.EtcdKeys.Entry;
import io.quorate.coordinator.etcd.EtcdKeys.Failed;
import io.quorate.coordinator.etcd.EtcdKeys.Put;
import io.quorate.coordinator.etcd.EtcdKeys.Range;
import io.quorate.coordinator.etcd.EtcdRefusal;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.etcd.MemoryKeys;
import io.quorate.coordinator.etcd.live.Deadlines;
import io.quorate.coordinator.etcd.live.EtcdForStore;
import io.quorate.coordinator.etcd.live.LiveEtcd;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.KeyDocuments;
import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.DocumentStore.Write;
import io.quorate.coordinator.store.DocumentStoreContract;
import io.quorate.coordinator.store.RecordsContract;
import io.quorate.coordinator.store.Store;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store in a real etcd. */
class EtcdStoreTest {
  private static EtcdForStore etcd;

  @BeforeAll
  static void start() {
    etcd = new EtcdForStore("3.5");
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static DocumentStore empty(EtcdKeys keys) {
    return TestTerms.first(keys).documents(EtcdDocuments.RECORDS);
  }

  @Nested
  class AsDocuments extends DocumentStoreContract {
    @Override
    protected DocumentStore make() {
      return empty(etcd.keys());
    }
  }

  @Nested
  class AsDocumentsInTheFake extends DocumentStoreContract {
    @Override
    protected DocumentStore make() {
      return empty(new MemoryKeys(() -> 0));
    }
  }

  @Nested
  class AsRecords extends RecordsContract {
    @Override
    protected Store make() {
      return new Store(empty(etcd.keys()), InstantSource.system());
    }
  }

  private static long put(DocumentStore documents, String key, String text) {
    return documents.commit(List.of(new Write(key, Optional.of(text))), Map.of());
  }

  @Test
  void aFormerCoordinatorCannotWriteEvenIfItBelievesToBeActive() throws Failed {
    Term former = TestTerms.first(etcd.keys());
    Election next = new Election(TestTerms.store(etcd.keys()), "next");
    assertEquals(Optional.empty(), next.campaign(next.observe()));
    etcd.keys().revoke(next.observe().lease(ControlKeys.LEADER));
    Term present = next.campaign(next.observe()).orElseThrow();

    assertTrue(former.holds());
    assertEquals(
        Code.Q1325,
        assertThrows(QuorateException.class, () -> put(former.documents(""), "a", "late"))
            .problem()
            .code());
    assertFalse(former.holds());
    assertEquals(Optional.empty(), present.documents("").get("a"));
    assertEquals(Optional.of("next"), next.observe().active());
    assertTrue(present.holds());
  }

  /** The coordinator interrupts some of its threads when it stops. */
  @Test
  void anInterruptedThreadStillGetsItsAnswer() throws Failed {
    Thread.currentThread().interrupt();
    try {
      assertEquals(0, etcd.keys().read(Range.of("nothing")).count());
    } finally {
      assertTrue(Thread.interrupted());
    }
  }

  @Test
  void aBackupReadsOneMoment() {
    DocumentStore documents = empty(etcd.keys());
    put(documents, "a", "before");
    EtcdStore store = TestTerms.store(etcd.keys());
    DocumentStore earlier = store.documentsAt(store.control(), EtcdDocuments.RECORDS);
    put(documents, "a", "after");
    assertEquals("before", earlier.get("a").orElseThrow().text());
  }

  @Test
  void aFullStoreRefusesWritesAndCanStillBeRead() {
    try (EtcdForStore small = new EtcdForStore("3.4", "--quota-backend-bytes=1000000")) {
      DocumentStore documents = empty(small.keys());
      AtomicInteger confirmed = new AtomicInteger();
      QuorateException full =
          assertThrows(
              QuorateException.class,
              () -> {
                while (confirmed.get() < 1000) {
                  put(documents, "a" + confirmed, "x".repeat(100_000));
                  confirmed.incrementAndGet();
                }
              });
      assertEquals("the store in etcd is full", full.problem().sentence());
      assertEquals(confirmed.get(), documents.first("", "~", 1000).size());
    }
  }

  @Test
  void whoeverLacksTheKeyCanNeitherReadNorForge(@TempDir Path folder) throws Failed {
    Term term = TestTerms.first(etcd.keys());
    DocumentStore records = term.documents(EtcdDocuments.RECORDS);
    Supplier<Pin> pin =
        () ->
            new Authorities(
                    new KeyDocuments(term.documents(EtcdDocuments.PKI)),
                    folder.resolve("server"),
                    InstantSource.system())
                .pin();
    Pin before = pin.get();
    List<Entry> stored =
        etcd.keys()
            .read(new Range(ControlKeys.STATE, ControlKeys.STATE + "~", 100, false, 0))
            .entries();
    assertEquals(3, stored.size());
    stored.forEach(
        it ->
            assertFalse(
                new String(Base64.getDecoder().decode(it.value()), StandardCharsets.ISO_8859_1)
                    .contains("PRIVATE")));

    for (String value : List.of("", "{}", "AAAA", stored.getFirst().value())) {
      for (String key :
          List.of(
              "pki/removed.1",
              "pki/../../x",
              "records/host/a",
              "records/a b\n\377",
              "records/" + "x".repeat(230))) {
        etcd.keys().write(Map.of(), List.of(new Put(ControlKeys.STATE + key, value, 0)));
      }
      assertEquals(before, pin.get());
      assertEquals(EtcdDocuments.UNREADABLE, records.get("host/a").orElseThrow().text());
      assertEquals(1, new Store(records, InstantSource.system()).setAside().list().size());
    }
  }

  @Test
  void aLeaderKeyWithoutALeaseDoesNotPreventAnElection() throws Failed {
    TestTerms.first(etcd.keys());
    etcd.keys().write(Map.of(), List.of(new Put(ControlKeys.LEADER, "nobody", 0)));
    Election election = new Election(TestTerms.store(etcd.keys()), "next");
    assertTrue(election.campaign(election.observe()).isPresent());
  }

  @Test
  void aManagedEtcdIsChangedNeitherAtTheBeginOfATermNorAfterItsEnd() throws Failed {
    AtomicLong nanos = new AtomicLong();
    Election election =
        new Election(new EtcdStore(new MemoryKeys(nanos::get), TestTerms.KEY, nanos::get), "test");
    Term term = election.campaign(election.observe()).orElseThrow();
    for (int second = 0; second < 20; second++) {
      assertEquals(second < 15, term.objection().isPresent());
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      election.observe();
    }
    nanos.addAndGet(Election.LEASE.toNanos());
    Vertx vertx = Vertx.vertx();
    try (LiveEtcd admin =
        new LiveEtcd(
            vertx, new Deadlines(Duration.ofMinutes(1), Duration.ofMinutes(1)), term::objection)) {
      EtcdAccess access =
          new EtcdAccess(
              ClusterName.of("test"),
              List.of(new EtcdAccess.Target(MemberName.of("store"), etcd.url())),
              Optional.empty());
      assertEquals(
          new EtcdResult.Refused<Long>(EtcdRefusal.OTHER, "this coordinator is no longer active"),
          admin.addLearner(access, "http://127.0.0.1:1"));
    } finally {
      vertx.close().await();
    }
  }
}
