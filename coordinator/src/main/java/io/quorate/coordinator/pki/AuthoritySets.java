package io.quorate.coordinator.pki;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Pin;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the coordinator's sets of authorities, and the phase of their replacement.
 *
 * <p>The names of the files say everything. Each phase begins when a single file is created or
 * deleted, so a crash leaves either the old phase or the new one.
 *
 * <ol>
 *   <li>Set 2 is trusted if {@code coordinator-ca.2.pem} exists and {@code removed.2} does not.
 *   <li>If two sets are trusted, the newer one signs, unless it has a file like {@code reverted.2}.
 *   <li>If no set is trusted, a new one is created.
 * </ol>
 */
public final class AuthoritySets {
  private static final Logger LOG = LoggerFactory.getLogger(AuthoritySets.class);
  private static final int HIGHEST = 9_999;
  private static final Pattern EXISTS =
      Pattern.compile("coordinator-ca(?:\\.([1-9][0-9]{0,3}))?\\.pem");
  private static final Pattern REMOVED = Pattern.compile("removed\\.([1-9][0-9]{0,3})");

  private final KeyFiles files;
  private final InstantSource clock;
  private volatile InUse inUse;

  /** The authorities for the numbers in {@link TrustedSets}. */
  record InUse(AuthoritySet signer, AuthoritySet other) {
    TrustedSets numbers() {
      return new TrustedSets(signer.number(), other.number());
    }

    /** All clients trust this set, so it certifies the coordinator. */
    AuthoritySet older() {
      return signer.number() < other.number() ? signer : other;
    }

    Stream<AuthoritySet> all() {
      return numbers().isReplacing() ? Stream.of(signer, other) : Stream.of(signer);
    }
  }

  AuthoritySets(KeyFiles files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
    this.inUse = read();
  }

  InUse inUse() {
    return inUse;
  }

  public TrustedSets trusted() {
    return inUse.numbers();
  }

  public Pin pin() {
    return Pin.of(inUse.older().coordinator().certificate());
  }

  /** When the older set expires. From then on, no client accepts the coordinator. */
  public Instant notAfter() {
    return inUse.older().coordinator().certificate().getNotAfter().toInstant();
  }

  /** Lets a new set sign. Creates it, unless two sets are trusted already. */
  public synchronized void start() {
    TrustedSets trusted = trusted();
    if (trusted.isReverting()) {
      change(() -> files.delete(reverted(trusted.other())));
    } else if (!trusted.isReplacing()) {
      change(() -> AuthoritySet.open(files, nextNumber(), clock.instant()));
    }
  }

  /** Lets the older set sign again. */
  public synchronized void revert() {
    TrustedSets trusted = trusted();
    if (trusted.isReplacing() && !trusted.isReverting()) {
      change(() -> files.write(reverted(trusted.signer()), ""));
    }
  }

  /** Removes the set that does not sign, and deletes its keys. */
  public synchronized void finish() {
    TrustedSets trusted = trusted();
    if (trusted.isReplacing()) {
      change(() -> files.write("removed." + trusted.other(), ""));
    }
  }

  private interface FileChange {
    void make() throws IOException;
  }

  private void change(FileChange change) {
    try {
      change.make();
    } catch (IOException e) {
      throw AuthorityFile.failed(files.describe(""), e);
    } finally {
      inUse = read(); // a write can fail after the file has got its name
    }
  }

  private InUse read() {
    SortedSet<Integer> trusted = numbers(EXISTS);
    for (int removed : numbers(REMOVED)) {
      if (trusted.remove(removed)) {
        deleteKeys(removed);
      }
    }
    int newest = trusted.isEmpty() ? nextNumber() : trusted.removeLast();
    AuthoritySet newer = AuthoritySet.open(files, newest, clock.instant());
    AuthoritySet older =
        trusted.isEmpty() ? newer : AuthoritySet.open(files, trusted.last(), clock.instant());
    return names().contains(reverted(newest)) ? new InUse(older, newer) : new InUse(newer, older);
  }

  private void deleteKeys(int number) {
    try {
      AuthoritySet.delete(files, number);
    } catch (IOException | QuorateException e) {
      LOG.warn("the keys of removed authorities cannot be deleted; the next start tries again", e);
    }
  }

  private int nextNumber() {
    SortedSet<Integer> used = numbers(EXISTS);
    used.addAll(numbers(REMOVED));
    if (used.contains(HIGHEST)) {
      throw Problem.of(
              Code.Q1301,
              "%s has a file with the highest possible number, %d"
                  .formatted(files.describe(""), HIGHEST))
          .withRemedy("remove that file")
          .asException();
    }
    return used.isEmpty() ? 1 : used.last() + 1;
  }

  private SortedSet<Integer> numbers(Pattern name) {
    return names().stream()
        .map(name::matcher)
        .filter(Matcher::matches)
        .map(found -> found.group(1) == null ? 1 : Integer.parseInt(found.group(1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private List<String> names() {
    try {
      return files.own();
    } catch (IOException e) {
      throw AuthorityFile.failed(files.describe(""), e);
    }
  }

  private static String reverted(int number) {
    return "reverted." + number;
  }
}
