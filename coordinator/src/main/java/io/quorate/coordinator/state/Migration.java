package io.quorate.coordinator.state;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.pki.KeyDocuments;
import io.quorate.coordinator.store.etcd.ControlKeys;
import io.quorate.coordinator.store.etcd.Election;
import io.quorate.coordinator.store.etcd.EtcdDocuments;
import io.quorate.coordinator.store.etcd.EtcdStore;
import io.quorate.coordinator.store.etcd.Installation;
import io.quorate.coordinator.store.etcd.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Moves the state between SQLite and etcd. The caller has locked the data directory, and the
 * migration takes the place of the active coordinator. So nobody changes either store meanwhile.
 * Both directions have the same three steps:
 *
 * <ol>
 *   <li>Copy the state to the new store, which no coordinator accepts yet.
 *   <li>Close the old store, with one write.
 *   <li>Open the new store, with one write.
 * </ol>
 *
 * <p>So at most one store can be used at any moment. After an interruption, the same call finishes
 * the work. {@code store.json} closes SQLite, and the {@link Installation} opens and closes etcd.
 */
public record Migration(CoordinatorDirectory data, EtcdStore store) {
  private static final Duration RENEWAL = Duration.ofMillis(500);

  /**
   * @param replaced the id of an installation in etcd that the owner wants to delete
   */
  public void toEtcd(Installation fresh, StoreAccess access, Optional<String> replaced)
      throws IOException {
    Optional<String> own =
        data.usesEtcd() ? Optional.of(data.storeFile().installation()) : Optional.empty();
    ControlKeys seen = store.control();
    if (own.isPresent() && own.equals(seen.installationId())) {
      seen.installationInUse(own.get());
      data.deleteSourceOf(own.get());
      return;
    }
    if (!data.hasDatabase()) {
      throw Problem.of(Code.Q1326, data.path() + " has no SQLite store to move", "check --data")
          .withState("nothing was changed")
          .asException();
    }
    requireFree(seen, replaced);
    asActive(
        seen,
        term -> {
          BackupFile backup = new BackupFile(data.backupBefore(fresh.id()), store.key());
          backup.write(WholeState.inSqlite(data));
          term.clear();
          backup.copyTo(
              term.documents(EtcdDocuments.RECORDS),
              new KeyDocuments(term.documents(EtcdDocuments.PKI)));
          data.save(new CoordinatorDirectory.StoreFile(fresh.id(), access));
          term.save(fresh);
        });
    data.deleteSourceOf(fresh.id());
  }

  private void requireFree(ControlKeys seen, Optional<String> replaced) throws IOException {
    Optional<String> owner = seen.installationId();
    if (owner.isPresent() && !owner.equals(replaced) && !hasMovedHere(seen, owner.get())) {
      throw Problem.of(Code.Q1326, "this etcd is already the store of installation " + owner.get())
          .withState("nothing was changed in etcd")
          .withRemedy("use another cluster")
          .withRemedy("or, to delete all state of that installation, add: --replace " + owner.get())
          .asException();
    }
  }

  private boolean hasMovedHere(ControlKeys seen, String installation) throws IOException {
    try {
      return seen.installation(installation).movedTo().equals(Optional.of(data.id()));
    } catch (QuorateException anotherKey) {
      return false;
    }
  }

  public void toSqlite() throws IOException {
    String id = data.storeFile().installation();
    ControlKeys seen = store.control();
    if (hasMovedHere(seen, id) && data.hasDatabase()) {
      data.deleteStoreFile(); // the copy was complete, and may have been used since
      return;
    }
    Installation installation =
        hasMovedHere(seen, id) ? seen.installation(id) : seen.installationInUse(id);
    asActive(
        seen,
        term -> {
          data.fillSqlite(WholeState.inEtcd(store, store.control()));
          term.save(installation.withMovedTo(data.id()));
          data.deleteStoreFile();
        });
  }

  /**
   * Closes the store in etcd before a restore replaces it, so that the other coordinators cannot
   * continue with it. Refuses while one of them is active.
   *
   * @return false if the store is broken, which is a usual reason for a restore
   */
  public boolean closeEtcd() throws IOException {
    boolean isInUse = false;
    try {
      ControlKeys seen = store.control();
      Installation installation = seen.installation(data.storeFile().installation());
      isInUse = seen.active().isPresent();
      if (installation.movedTo().isEmpty()) {
        asActive(seen, term -> term.save(installation.withMovedTo(data.id())));
      }
      return true;
    } catch (QuorateException e) {
      if (isInUse) {
        throw e;
      }
      return false;
    }
  }

  private interface Work {
    void run(Term term) throws IOException;
  }

  private void asActive(ControlKeys seen, Work work) throws IOException {
    Election election = new Election(store, "quorate-coordinator migrate");
    try (ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor()) {
      Term term =
          election
              .campaign(seen)
              .orElseThrow(
                  () ->
                      Problem.of(
                              Code.Q1326,
                              "%s is active".formatted(seen.active().orElse("another coordinator")))
                          .withState("nothing was changed in etcd")
                          .withRemedy(
                              "stop all coordinators, wait %d s, and try again"
                                  .formatted(Election.LEASE.toSeconds()))
                          .asException());
      var unused =
          renewals.scheduleWithFixedDelay(
              () -> renew(election), RENEWAL.toMillis(), RENEWAL.toMillis(), TimeUnit.MILLISECONDS);
      work.run(term);
    } catch (EtcdKeys.Failed e) {
      throw EtcdStore.unusable(e).asException();
    } finally {
      election.resign();
    }
  }

  private static void renew(Election election) {
    try {
      election.observe();
    } catch (EtcdKeys.Failed e) {
      // If the next renewals fail too, the term ends, and the migration's next write says so.
    }
  }
}
