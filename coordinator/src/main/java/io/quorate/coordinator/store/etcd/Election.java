package io.quorate.coordinator.store.etcd;

import io.quorate.coordinator.etcd.EtcdKeys;
import io.quorate.coordinator.etcd.EtcdKeys.Failed;
import io.quorate.coordinator.etcd.EtcdKeys.Put;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Takes part in the election of the active coordinator. One thread calls {@link #observe} and
 * {@link #campaign} again and again.
 *
 * <ol>
 *   <li>Each coordinator has one lease. It marks itself as running with a key that has this lease.
 *   <li>If the leader key is missing, a coordinator creates it with its lease. That begins its
 *       {@link Term}.
 *   <li>Each renewal of the lease extends the term, counted from the moment before the request was
 *       sent. So the term ends before etcd deletes the leader key, however slow the answer was.
 *   <li>A lease serves for one term at most. If the term has ended, or if the outcome of a campaign
 *       is unknown, the lease is given up. A request that arrives late then cannot leave a leader
 *       key that nobody uses.
 * </ol>
 */
public final class Election {
  public static final Duration LEASE = Duration.ofSeconds(6);

  /** Several members can be tried within one lease. */
  private static final Duration ATTEMPT = Duration.ofMillis(1500);

  private final EtcdStore store;
  private final EtcdKeys keys;
  private final String name;
  private long lease;
  private long renewed;
  private Optional<Term> term = Optional.empty();

  /**
   * @param name what others see while this process is active
   */
  public Election(EtcdStore store, String name) {
    this.store = store;
    this.keys = store.keys().within(ATTEMPT);
    this.name = name;
  }

  /** Renews the lease if there is one, and reads who is active. */
  public ControlKeys observe() throws Failed {
    long before = store.nanos().getAsLong();
    if (term.filter(it -> !it.holds()).isPresent() || (lease != 0 && !keys.renew(lease))) {
      resign();
    }
    // A member that wrongly believes to lead can confirm a renewal, but cannot answer this read.
    ControlKeys seen = new ControlKeys(keys.read(ControlKeys.RANGE), store.key());
    renewed = before;
    term.ifPresent(it -> it.extend(seen, before));
    return seen;
  }

  /**
   * Marks this coordinator as running. Returns false while another process with its name is marked.
   */
  public boolean announce(ControlKeys seen, String version) throws Failed {
    String key = ControlKeys.RUNNING + name;
    if (seen.lease(key) != 0) {
      return seen.lease(key) == lease;
    }
    return keys.write(Map.of(key, seen.revision(key)), List.of(leased(key, version))).isPresent();
  }

  /** Returns a new term if nobody is active, and the installation is still as it was seen. */
  public Optional<Term> campaign(ControlKeys seen) throws Failed {
    if (seen.active().isPresent() || term.isPresent()) {
      return Optional.empty();
    }
    try {
      OptionalLong won =
          keys.write(
              Map.of(
                  ControlKeys.LEADER,
                  seen.revision(ControlKeys.LEADER),
                  ControlKeys.SCHEMA,
                  seen.revision(ControlKeys.SCHEMA)),
              List.of(leased(ControlKeys.LEADER, name), new Put(ControlKeys.TXN, "elected", 0)));
      won.ifPresent(revision -> term = Optional.of(new Term(store, seen, revision, renewed)));
      return term;
    } catch (Failed e) {
      resign();
      throw e;
    }
  }

  private Put leased(String key, String text) throws Failed {
    if (lease == 0) {
      renewed = store.nanos().getAsLong();
      lease = keys.grant(LEASE);
    }
    return new Put(key, store.key().encrypt(key, text), lease);
  }

  /** Ends the term and gives up the lease, so that another coordinator can take over at once. */
  public void resign() {
    term.ifPresent(Term::end);
    term = Optional.empty();
    long former = lease;
    lease = 0;
    try {
      if (former != 0) {
        keys.revoke(former);
      }
    } catch (Failed e) {
      // The lease expires by itself.
    }
  }
}
