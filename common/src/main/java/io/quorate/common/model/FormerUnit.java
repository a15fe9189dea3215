package io.quorate.common.model;

import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The systemd unit that ran the member before Quorate managed it, and what the member keeps from
 * then.
 *
 * @param name of the unit
 * @param user who ran etcd
 * @param version of the program that the unit starts
 * @param directories of the data. Here, the write-ahead log is directly in its directory
 * @param lineage of the data. The data has no stamp as long as this unit runs the member
 * @param inUse true while this unit runs the member, and false when Quorate's own unit must do it
 * @param listeners those of etcd's settings that say where it listens, and which address it tells
 *     clients
 * @param acceptsAnyClient true if clients need no certificate
 * @param files the certificates and keys of etcd, by the names of its settings
 * @param authorities which the members of the cluster trusted before Quorate
 */
public record FormerUnit(
    String name,
    String user,
    EtcdVersion version,
    MemberConfig.Directories directories,
    String lineage,
    boolean inUse,
    SortedMap<String, String> listeners,
    boolean acceptsAnyClient,
    SortedMap<String, String> files,
    Authorities authorities) {
  public static final String ADVERTISED = "advertise-client-urls";
  private static final String METRICS = "listen-metrics-urls";
  private static final Pattern WITHOUT_ADDRESS = Pattern.compile("https?://0\\.0\\.0\\.0:[0-9]+");

  public FormerUnit {
    listeners = Collections.unmodifiableSortedMap(new TreeMap<>(listeners));
    files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
  }

  /** True if clients used http. The member may have accepted https, too. */
  public boolean toldClientsHttp() {
    return listeners.getOrDefault(ADVERTISED, "").startsWith("http:");
  }

  /** True if the member used http with the other members. */
  public boolean usedHttp() {
    return authorities.forPeers().isEmpty();
  }

  public FormerUnit withInUse(boolean other) {
    return with(other, listeners);
  }

  /**
   * For a member that has another address now. It only keeps listeners for metrics that work
   * without the former address.
   */
  public FormerUnit withoutAddress() {
    SortedMap<String, String> others = new TreeMap<>(listeners);
    others.keySet().retainAll(Set.of(METRICS));
    others.values().removeIf(urls -> !WITHOUT_ADDRESS.matcher(urls).matches());
    return with(inUse, others);
  }

  /** True if the member still has the address that it had in this unit. */
  public boolean hasAddress() {
    return listeners.containsKey(ADVERTISED);
  }

  private FormerUnit with(boolean newInUse, SortedMap<String, String> newListeners) {
    return new FormerUnit(
        name,
        user,
        version,
        directories,
        lineage,
        newInUse,
        newListeners,
        acceptsAnyClient,
        files,
        authorities);
  }

  /**
   * Certificates as PEM: those that members trust for each other, and for their clients. Empty if
   * http was used.
   */
  public record Authorities(String forPeers, String forClients) {
    /** The authorities with which the members begin in Quorate's unit. */
    public TrustedAuthorities first() {
      return orFirst(TrustedAuthorities.WITH_FORMER);
    }

    /** Where http was used, there is no former authority. So Quorate's first one is used there. */
    TrustedAuthorities orFirst(TrustedAuthorities former) {
      return new TrustedAuthorities(
          forPeers.isEmpty() ? TrustedAuthorities.FIRST.peers() : former.peers(),
          forClients.isEmpty() ? TrustedAuthorities.FIRST.clients() : former.clients());
    }
  }
}
