package io.quorate.coordinator.group;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.catalogue.ReferencedFiles;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.store.Store;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps copies of releases and snapshots on the coordinators that are on standby. The active
 * coordinator does all the work.
 *
 * <ol>
 *   <li>It copies a new file at once. If that fails, the file is accepted anyway: one copy of a
 *       snapshot is better than none.
 *   <li>{@link #repair} fetches the files that the active coordinator lacks, and adds copies where
 *       there are too few. A file that somebody needs before that is fetched at once.
 *   <li>It deletes a copy if no record refers to it and the active coordinator does not have it
 *       either. A new file is stored here first, so its copies are safe until it has a record.
 * </ol>
 */
public final class FileCopies {
  private static final Logger LOG = LoggerFactory.getLogger(FileCopies.class);

  private final Vertx vertx;
  private final ActiveRole role;
  private final Store store;
  private final Authorities authorities;
  private final Map<String, String> lastFailures = new ConcurrentHashMap<>();
  private volatile long lackingCopies;

  public FileCopies(Vertx vertx, ActiveRole role, Store store, Authorities authorities) {
    this.vertx = vertx;
    this.role = role;
    this.store = store;
    this.authorities = authorities;
  }

  /** Returns the local files in the form that spreads new ones and fetches missing ones. */
  public LocalFiles shared() {
    LocalFiles local = role.files();
    return new LocalFiles(
        local.releases().with(new OfKind(FileKind.RELEASES)),
        local.data().with(new OfKind(FileKind.DATA)),
        local.snapshots());
  }

  /** How many releases and snapshots had too few copies after the last repair. */
  public long lackingCopies() {
    return lackingCopies;
  }

  /** Returns the digests of all files that a running coordinator has. */
  Set<String> repair() {
    Set<String> listed = ReferencedFiles.listed(store);
    Map<String, Integer> copies = new HashMap<>();
    for (FileKind kind : FileKind.values()) {
      copies.putAll(new OfKind(kind).repair());
    }
    listed.retainAll(ReferencedFiles.listed(store));
    lackingCopies =
        listed.stream().filter(sha256 -> copies.getOrDefault(sha256, 0) < wanted()).count();
    return copies.keySet();
  }

  private int wanted() {
    return Math.min(role.copies(), role.term().installation().coordinators().size());
  }

  private interface Work {
    void with(FileClient client) throws IOException;
  }

  /**
   * Nothing is sent after the term has ended, because the records in memory may be out of date
   * then.
   */
  private boolean attempt(String other, Work work) {
    BooleanSupplier bothRun = () -> role.term().holds() && role.standbys().contains(other);
    if (!bothRun.getAsBoolean()) {
      return false;
    }
    try (FileClient client = new FileClient(vertx, authorities, role.key(), other, bothRun)) {
      work.with(client);
      return true;
    } catch (IOException | RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      if (!reason.equals(lastFailures.put(other, reason))) {
        LOG.warn("a file cannot be exchanged with {}: {}", other, reason);
      }
      return false;
    }
  }

  private final class OfKind implements BlobStore.Copies {
    private final FileKind kind;
    private final BlobStore local;

    OfKind(FileKind kind) {
      this.kind = kind;
      this.local = kind.in(role.files());
    }

    @Override
    public void spread(String sha256) {
      var unused = send(sha256, role.standbys(), wanted() - 1);
    }

    /**
     * Returns the number of new copies. The digest decides who is asked first, so that all get
     * their share.
     */
    private int send(String sha256, List<String> candidates, int needed) {
      List<String> ordered = new ArrayList<>(candidates);
      Collections.rotate(ordered, sha256.hashCode());
      int sent = 0;
      for (String other : ordered) {
        if (sent < needed && attempt(other, client -> client.send(kind, sha256, local))) {
          sent++;
        }
      }
      return sent;
    }

    @Override
    public void fetch(String sha256) {
      if (!fetch(sha256, role.standbys())) {
        throw Problem.of(
                Code.Q1329,
                "no running coordinator can provide the file " + sha256,
                "start the other coordinators: quorate coordinator list")
            .asException();
      }
    }

    private boolean fetch(String sha256, List<String> holders) {
      return holders.stream()
          .anyMatch(other -> attempt(other, client -> client.fetch(kind, sha256, local)));
    }

    /** Returns the number of copies of each file. */
    Map<String, Integer> repair() {
      // Keep this order, which is the reverse of that in which a new file appears.
      Map<String, Set<String>> theirs = new TreeMap<>();
      role.standbys()
          .forEach(other -> attempt(other, client -> theirs.put(other, client.list(kind))));
      Set<String> referenced = ReferencedFiles.all(store);
      Set<String> own = local.digests();

      Set<String> all = new HashSet<>(own);
      theirs.values().forEach(all::addAll);
      Map<String, Integer> copies = new HashMap<>();
      for (String sha256 : all) {
        List<String> holders = new ArrayList<>();
        List<String> others = new ArrayList<>();
        theirs.forEach((other, files) -> (files.contains(sha256) ? holders : others).add(other));
        if (referenced.contains(sha256)) {
          boolean isHere = own.contains(sha256) || fetch(sha256, holders);
          copies.put(
              sha256,
              holders.size()
                  + (isHere ? 1 + send(sha256, others, wanted() - 1 - holders.size()) : 0));
        } else if (!own.contains(sha256) && store.setAside().knowsAllFiles()) {
          holders.forEach(other -> attempt(other, client -> client.delete(kind, sha256)));
        }
      }
      return copies;
    }
  }
}
