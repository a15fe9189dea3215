package io.quorate.coordinator.store;

import io.quorate.common.model.HostName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Stores the hosts that have joined, and the tokens with which new hosts can join. */
public final class Hosts {
  private static final Kind<Host> HOSTS =
      new Kind<>("host", Host.class, host -> host.name().value());
  private static final Kind<StoredToken> TOKENS =
      new Kind<>("token", StoredToken.class, stored -> stored.token().sha256());

  private final StoreChanges changes;
  private final InMemoryRecords<Host> hosts;
  private final InMemoryRecords<StoredToken> tokens;

  public enum State {
    JOINED,
    REVOKED
  }

  public record Host(
      HostName name, State state, Serials serials, Instant joined, Optional<Instant> revoked) {
    public Host withSerials(Serials other) {
      return new Host(name, state, other, joined, revoked);
    }

    public Host revokedAt(Instant at) {
      return new Host(name, State.REVOKED, serials, joined, Optional.of(at));
    }
  }

  /**
   * The serial numbers of a host's certificates, in hex.
   *
   * @param next a certificate that was issued but not used yet. Until it is used, the current one
   *     stays valid, because the agent may not have received the next one
   * @param leftBehind certificates that were in use before, the latest last. If one of them is used
   *     again, somebody may have a copy of its key
   */
  public record Serials(String current, Optional<String> next, List<String> leftBehind) {
    private static final int REMEMBERED = 32;
    private static final Pattern HEX = Pattern.compile("[0-9a-f]{1,64}");

    public Serials {
      leftBehind = List.copyOf(leftBehind);
      check(current);
      next.ifPresent(Serials::check);
    }

    static void check(String serial) {
      if (!HEX.matcher(serial).matches()) {
        throw new IllegalArgumentException("this is not the serial number of a certificate");
      }
    }

    public static Serials first(String serial) {
      return new Serials(serial, Optional.empty(), List.of());
    }

    public Serials withNext(String serial) {
      return new Serials(current, Optional.of(serial), leftBehind);
    }

    /**
     * Makes the given certificate the current one. The previous one becomes the last of {@link
     * #leftBehind}.
     */
    public Serials inUse(String serial) {
      List<String> left = new ArrayList<>(leftBehind);
      left.add(current);
      return new Serials(
          serial,
          Optional.empty(),
          left.subList(Math.max(0, left.size() - REMEMBERED), left.size()));
    }
  }

  /**
   * A token with which one host can join. The store contains only its digest.
   *
   * @param host the only host that may use the token; empty if any host may
   * @param network the only network from which the host may join
   */
  public record Token(
      String sha256,
      Optional<HostName> host,
      Instant created,
      Instant expires,
      String by,
      Optional<String> network) {}

  /**
   * A used token is kept for a while. If a host did not receive the answer to its request to join,
   * it sends the request again, and {@link Hosts#joinedWith} recognizes the host.
   */
  private record StoredToken(Token token, Optional<HostName> usedBy) {}

  Hosts(StoreChanges changes) {
    this.changes = changes;
    this.hosts = new InMemoryRecords<>(changes, HOSTS);
    this.tokens = new InMemoryRecords<>(changes, TOKENS);
  }

  List<InMemoryRecords<?>> held() {
    return List.of(hosts, tokens);
  }

  public List<Host> list() {
    return hosts.all();
  }

  public int count() {
    return hosts.count();
  }

  public Optional<Host> find(HostName name) {
    return hosts.get(name.value());
  }

  /** Adds the host, or replaces its record. */
  public void save(Host host) {
    changes.make(
        change -> {
          hosts.put(change, host);
          return host;
        });
  }

  public void addTokens(List<Token> added) {
    changes.makeEach(
        added, (change, token) -> tokens.put(change, new StoredToken(token, Optional.empty())));
  }

  /** True if there is a token with this digest, used or not. */
  public boolean hasToken(String sha256) {
    return tokens.get(sha256).isPresent();
  }

  /** Returns the token with this digest, if no host has joined with it yet. It may have expired. */
  public Optional<Token> token(String sha256) {
    return tokens.get(sha256).filter(stored -> stored.usedBy().isEmpty()).map(StoredToken::token);
  }

  /** Returns the host that has joined with the token with this digest. */
  public Optional<Host> joinedWith(String sha256) {
    return tokens.get(sha256).flatMap(StoredToken::usedBy).flatMap(this::find);
  }

  /**
   * Saves the host and marks its token as used, both or neither. If several callers use the same
   * token, only the first one succeeds, and the others get false.
   */
  public boolean join(String sha256, Host host) {
    return changes.make(
        change -> {
          Optional<Token> token = token(sha256);
          token.ifPresent(
              unused -> {
                tokens.put(change, new StoredToken(unused, Optional.of(host.name())));
                hosts.put(change, host);
              });
          return token.isPresent();
        });
  }

  public void dropTokensExpiredBefore(Instant instant) {
    changes.makeEach(
        tokens.all().stream().filter(s -> s.token().expires().isBefore(instant)).toList(),
        (change, stored) -> tokens.remove(change, stored.token().sha256()));
  }
}
