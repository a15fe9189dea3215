package io.quorate.coordinator.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.InterceptedKeys;
import io.quorate.coordinator.etcd.MemoryKeys;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.DocumentStore.Write;
import io.quorate.coordinator.store.Store;
import io.quorate.coordinator.store.StoreKey;
import io.quorate.coordinator.store.etcd.ControlKeys;
import io.quorate.coordinator.store.etcd.Election;
import io.quorate.coordinator.store.etcd.EtcdStore;
import io.quorate.coordinator.store.etcd.TestTerms;
import io.quorate.coordinator.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrations and restores that are interrupted, and backup files that somebody has changed. */
class WholeStateTest {
  private static final StoreAccess ACCESS =
      new StoreAccess(List.of("http://store:1"), Optional.empty());
  private static final InstantSource CLOCK = InstantSource.system();

  @TempDir private Path folder;
  private final AtomicLong nanos = new AtomicLong();
  private final MemoryKeys etcd = new MemoryKeys(nanos::get);
  private CoordinatorDirectory data;
  private Map<String, String> original;
  private int installations;

  @BeforeEach
  void fill() throws IOException {
    data = directory("data");
    Authorities.open(data.pki(), CLOCK).cluster(ClusterName.of("prod"));
    try (DocumentStore records = SqliteStore.documentsOfLocked(data.path())) {
      records.commit(
          IntStream.range(0, 150)
              .mapToObj(i -> new Write("step/" + i, Optional.of("ü\n" + i)))
              .toList(),
          Map.of());
    }
    original = content(WholeState.inSqlite(data));
    assertEquals(155, original.size());
  }

  private CoordinatorDirectory directory(String name) throws IOException {
    return new CoordinatorDirectory(Files.createDirectories(folder.resolve(name)));
  }

  private static Map<String, String> content(WholeState state) throws IOException {
    Map<String, String> all = new TreeMap<>();
    state.forEach(all::put);
    return all;
  }

  private void migrate(boolean toEtcd, EtcdKeys keys) throws IOException {
    Migration migration = new Migration(data, TestTerms.store(keys));
    if (toEtcd) {
      migration.toEtcd(
          TestTerms.installation(Integer.toString(++installations)), ACCESS, Optional.empty());
    } else if (data.usesEtcd()) {
      migration.toSqlite();
    }
  }

  /** The content of each store with which a coordinator would start. */
  private List<Map<String, String>> usable() throws IOException {
    List<Map<String, String>> stores = new ArrayList<>();
    if (!data.usesEtcd()) {
      stores.add(content(WholeState.inSqlite(data)));
    }
    EtcdStore store = TestTerms.store(etcd);
    ControlKeys seen = store.control();
    if (seen.installationId()
        .map(seen::installation)
        .filter(it -> it.movedTo().isEmpty())
        .isPresent()) {
      stores.add(content(WholeState.inEtcd(store, seen)));
    }
    return stores;
  }

  @Test
  void afterAKillBeforeOrAfterAnyWriteAtMostOneStoreCanBeUsed() throws IOException {
    int kills = 0;
    for (int point = 0; kills >= point; point++) {
      for (boolean toEtcd : List.of(true, false)) {
        try {
          migrate(toEtcd, dyingAt(point));
        } catch (CancellationException killed) {
          kills = point + 1;
          nanos.addAndGet(Election.LEASE.toNanos());
          assertTrue(List.of(List.of(), List.of(original)).contains(usable()), "point " + point);
          migrate(toEtcd, etcd);
        }
        assertEquals(List.of(original), usable());
        assertEquals(toEtcd, data.usesEtcd());
        assertEquals(toEtcd, Files.notExists(data.pki()));
      }
    }
    assertEquals(20, kills);
  }

  private EtcdKeys dyingAt(int point) {
    return new InterceptedKeys(etcd) {
      private int passed;

      @Override
      public OptionalLong write(Map<String, Long> expected, List<Mutation> mutations)
          throws Failed {
        mayDie();
        OptionalLong revision = super.write(expected, mutations);
        mayDie();
        return revision;
      }

      private void mayDie() {
        if (passed++ >= point) {
          throw new CancellationException();
        }
      }
    };
  }

  @Test
  void onlyOneMachineGetsTheStateBack() throws IOException {
    migrate(true, etcd);
    CoordinatorDirectory other = directory("other");
    other.save(data.storeFile());
    migrate(false, etcd);
    assertEquals(
        Code.Q1326,
        assertThrows(QuorateException.class, new Migration(other, TestTerms.store(etcd))::toSqlite)
            .problem()
            .code());
    assertFalse(other.hasDatabase());
  }

  private BackupFile backup() throws IOException {
    BackupFile backup = new BackupFile(folder.resolve("backup"), TestTerms.KEY);
    backup.write(WholeState.inSqlite(data));
    return backup;
  }

  @Test
  void aBackupThatWasChangedOrCutIsRefusedAndChangesNothing() throws IOException {
    BackupFile backup = backup();
    assertEquals(original, content(backup));
    assertRefused(new BackupFile(backup.file(), StoreKey.random()));
    byte[] good = Files.readAllBytes(backup.file());
    assertFalse(new String(good, StandardCharsets.ISO_8859_1).contains("PRIVATE"));
    for (int at :
        IntStream.concat(IntStream.range(0, 100), IntStream.range(good.length - 60, good.length))
            .toArray()) {
      Files.write(backup.file(), Arrays.copyOf(good, at));
      assertRefused(backup);
      byte[] changed = good.clone();
      changed[at] ^= (byte) 0x80;
      Files.write(backup.file(), changed);
      assertRefused(backup);
    }
    data.requireSqlite();
    assertEquals(List.of(original), usable());
  }

  private void assertRefused(BackupFile backup) {
    assertEquals(
        Code.Q1328,
        assertThrows(QuorateException.class, () -> data.restore(backup, CLOCK, store -> {}))
            .problem()
            .code());
  }

  @Test
  void aRestoreThatIsRefusedKeepsTheStateAndOneThatIsInterruptedCanBeRepeated() throws IOException {
    BackupFile backup = backup();
    assertThrows(
        CancellationException.class,
        () ->
            data.restore(
                backup,
                CLOCK,
                store -> {
                  throw new CancellationException();
                }));
    data.requireSqlite();
    Files.createFile(data.path().resolve("restore-unfinished"));
    Files.delete(data.path().resolve(SqliteStore.FILE));
    assertThrows(QuorateException.class, data::requireSqlite);
    data.restore(backup, CLOCK, store -> {});
    data.requireSqlite();
    assertEquals(List.of(original), usable());
  }

  @Test
  void aNameInABackupCannotLeadOutOfTheDirectory() throws IOException {
    BackupFile backup = new BackupFile(folder.resolve("backup"), TestTerms.KEY);
    backup.write(
        reader ->
            List.of("../../escaped", folder + "/escaped")
                .forEach(name -> reader.accept("pki/" + name, "")));
    data.restore(backup, CLOCK, store -> {});
    assertTrue(Files.notExists(folder.resolve("escaped")));
  }

  @Test
  void aRepeatedMigrationKeepsNewerState() throws IOException {
    migrate(true, etcd);
    CoordinatorDirectory.StoreFile former = data.storeFile();
    migrate(false, etcd);
    Authorities.open(data.pki(), CLOCK).cluster(ClusterName.of("newer"));
    List<Map<String, String>> newer = usable();
    data.save(former);
    migrate(false, etcd);
    assertEquals(newer, usable());
  }

  @Test
  void aLaterRestoreOfTheSameBackupHasTheHigherEpoch() throws IOException {
    BackupFile backup = backup();
    Instant first = Instant.parse("2027-01-01T00:00:00Z");
    assertTrue(epochAfter(backup, first, 10) < epochAfter(backup, first.plusSeconds(60), 1));
  }

  private long epochAfter(BackupFile backup, Instant restored, int starts) throws IOException {
    data.restore(backup, () -> restored, Store::restored);
    try (Store store = data.openSqlite(CLOCK)) {
      return LongStream.generate(store::raiseEpoch).limit(starts).max().orElseThrow();
    }
  }
}
