package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.Certificates;
import io.quorate.common.wire.IdentityWire.Application;
import io.quorate.common.wire.Protocol;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.Store;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Creates tokens for new hosts, and lets hosts join with them.
 *
 * <ol>
 *   <li>A token consists of 192 random bits. The store has only its SHA-256. A token is valid for
 *       certain host names, or for a number of hosts whose names are not in use yet. Each of them
 *       can use it once.
 *   <li>First, everything is checked that does not need the token: that the address is not blocked
 *       because of wrong tokens (Q1204), the protocol version (Q1208), the clocks (Q1209) and the
 *       certificate request (Q1210).
 *   <li>Then the token is checked. If it is unknown, used or expired, the request is refused
 *       (Q1202) and counts as a wrong token. If it is for another host, the request is refused or
 *       for another network, the request is refused (Q1203). A refused request never uses up the
 *       token.
 *   <li>If a host with this name has already joined, the request is refused (Q1213). There is one
 *       exception: the token is for this name and was created after the host had joined, and the
 *       host is not connected. Then the operator wants to replace a host that has lost its key. If
 *       the host is revoked, the token must be for this name and newer than the revocation (Q1206).
 *   <li>The store accepts each token only once, even if it is used several times at the same
 *       moment. The host is stored before it gets its answer.
 *   <li>The answer can be lost. Therefore a host that repeats its request with the same key within
 *       ten minutes gets its certificate again. This is safe, because the request proves that the
 *       sender has the key, and nobody else can use the certificate.
 * </ol>
 */
public final class Enrolment {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int TOKEN_BYTES = 24;
  private static final String TOKEN_PREFIX = "qt-";
  private static final Duration CLOCKS_APART = Duration.ofMinutes(5);
  private static final Duration LOST_REPLY = Duration.ofMinutes(10);

  private final Store store;
  private final Authorities authorities;
  private final InstantSource clock;
  private final WrongTokens wrong;
  private final SessionRecorder notes;
  private final JoinRefusals refusals;

  public Enrolment(Store store, Authorities authorities, InstantSource clock) {
    this.store = store;
    this.authorities = authorities;
    this.clock = clock;
    this.wrong = new WrongTokens(clock);
    this.notes = new SessionRecorder(store, clock);
    this.refusals = new JoinRefusals(notes, clock);
  }

  JoinRefusals refusals() {
    return refusals;
  }

  /** A new token. Only this object and the person who asked for the token have its text. */
  public record Invitation(String token, Instant expires) {
    @Override
    public String toString() {
      return "an invitation until " + expires;
    }
  }

  /** Creates a token. */
  public Invitation invite(TokenTerms terms, String by) {
    byte[] random = new byte[TOKEN_BYTES];
    RANDOM.nextBytes(random);
    String token = TOKEN_PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    Instant now = clock.instant();
    Instant expires = now.plus(terms.lifetime());
    Optional<String> network = terms.network().map(Network::toString);
    notes.audited(
        by,
        "host token",
        terms.subject(),
        "until " + expires + network.map(n -> ", from " + n).orElse(""));
    store.hosts().dropTokensExpiredBefore(now.minus(TokenTerms.LONGEST));
    List<Hosts.Token> records = new ArrayList<>();
    for (int number = 1; number <= terms.count(); number++) {
      Optional<HostName> host =
          terms.hosts().isEmpty() ? Optional.empty() : Optional.of(terms.hosts().get(number - 1));
      String digest =
          terms.count() == 1
              ? digest(token)
              : host.map(name -> digestFor(token, name)).orElse(digestFor(token, number));
      records.add(new Hosts.Token(digest, host, now, expires, by, network));
    }
    store.hosts().addTokens(records);
    return new Invitation(token, expires);
  }

  /**
   * Returns the unused record of a token, which may have expired. A token for several hosts has a
   * record for each of them, under the digest of the token and the name or the number of the host.
   */
  private Optional<Hosts.Token> unused(String token, Optional<HostName> asked) {
    Hosts hosts = store.hosts();
    Optional<Hosts.Token> found =
        hosts
            .token(digest(token))
            .or(() -> asked.flatMap(name -> hosts.token(digestFor(token, name))));
    for (int i = 1; found.isEmpty() && hosts.hasToken(digestFor(token, i)); i++) {
      found = hosts.token(digestFor(token, i));
    }
    return found;
  }

  private static String digestFor(String token, HostName host) {
    return digest(token + "/" + host);
  }

  private static String digestFor(String token, int number) {
    return digest(token + "#" + number);
  }

  record Admitted(HostName host, X509Certificate certificate) {}

  /**
   * Returns the certificate of the new host, or throws the reason why the host may not join.
   * Blocks.
   */
  Admitted join(Application application, String address, Predicate<HostName> connected) {
    try {
      return checked(application, address, connected);
    } catch (QuorateException refusal) {
      refusals.add(address, subject(application), refusal.problem());
      throw refusal;
    }
  }

  private Admitted checked(Application wish, String address, Predicate<HostName> connected) {
    if (wrong.isBlocked(address)) {
      throw Problem.of(Code.Q1204, "too many wrong tokens came from " + address)
          .withRemedy("wait a minute, then use a new token: quorate host token --host NAME")
          .asException();
    }
    if (wish.protocol() < Protocol.lowest() || wish.protocol() > Protocol.highest()) {
      throw Problem.of(
              Code.Q1208,
              "the agent speaks protocol %d, this coordinator %d to %d"
                  .formatted(wish.protocol(), Protocol.lowest(), Protocol.highest()))
          .withRemedy("upgrade the older side")
          .asException();
    }
    checkClock(wish.clock());
    PublicKey key = wish.certificateRequest().verifiedKey();
    Optional<HostName> asked =
        wish.host().isEmpty() ? Optional.empty() : Optional.of(HostName.of(wish.host()));
    return take(wish, asked, key, address, connected);
  }

  private void checkClock(Instant theirs) {
    Instant ours = clock.instant();
    if (Duration.between(theirs, ours).abs().compareTo(CLOCKS_APART) > 0) {
      throw Problem.of(
              Code.Q1209,
              "the host's clock shows %s, the coordinator's clock shows %s".formatted(theirs, ours))
          .withRemedy("synchronise both clocks: timedatectl")
          .asException();
    }
  }

  /**
   * Handles one request at a time. Otherwise the result of the checks could have changed before the
   * token is marked as used.
   */
  private synchronized Admitted take(
      Application wish,
      Optional<HostName> asked,
      PublicKey key,
      String address,
      Predicate<HostName> connected) {
    Optional<Admitted> again = lostReply(digest(wish.token()), asked, key);
    if (again.isPresent()) {
      return again.get();
    }
    Hosts.Token token =
        unused(wish.token(), asked)
            .filter(one -> clock.instant().isBefore(one.expires()))
            .orElseThrow(() -> unknownToken(address));
    checkNetwork(token, address);
    HostName host = name(token, asked);
    Optional<Hosts.Host> before = store.hosts().find(host);
    before.ifPresent(holder -> checkTaken(holder, token, connected));
    notes.audited(
        "token of " + token.by(),
        before.isPresent() ? "host join again" : "host join",
        host.value(),
        "from " + address);
    X509Certificate certificate = authorities.agent(host, key);
    Hosts.Host joined =
        new Hosts.Host(
            host,
            Hosts.State.JOINED,
            Hosts.Serials.first(Certificates.serial(certificate)),
            clock.instant(),
            Optional.empty());
    if (!store.hosts().join(token.sha256(), joined)) {
      throw unknownToken(address);
    }
    return new Admitted(host, certificate);
  }

  /**
   * Returns the certificate again if the host joined with the same key a short time ago. Looks for
   * the host by its token and by its name. Searching all hosts would be slow if there are many.
   */
  private Optional<Admitted> lostReply(String digest, Optional<HostName> asked, PublicKey key) {
    Instant since = clock.instant().minus(LOST_REPLY);
    return store
        .hosts()
        .joinedWith(digest)
        .or(() -> asked.flatMap(store.hosts()::find))
        .filter(host -> host.state() == Hosts.State.JOINED && host.joined().isAfter(since))
        .filter(host -> Authorities.isSerialOf(host.serials().current(), host.name(), key))
        .map(host -> new Admitted(host.name(), authorities.agent(host.name(), key)));
  }

  private static void checkNetwork(Hosts.Token token, String address) {
    if (token.network().isPresent() && !Network.parse(token.network().get()).contains(address)) {
      throw Problem.of(
              Code.Q1203,
              "the token is for hosts in %s, and this one has the address %s"
                  .formatted(token.network().get(), address))
          .withRemedy("quorate host token --network " + address)
          .asException();
    }
  }

  private static HostName name(Hosts.Token token, Optional<HostName> asked) {
    if (token.host().isEmpty()) {
      return asked.orElseThrow(
          () ->
              Problem.of(Code.Q1203, "the token is for any host, so the host must send its name")
                  .withRemedy("join with --host \"$(hostname -s)\"")
                  .asException());
    }
    HostName bound = token.host().get();
    if (asked.isPresent() && !asked.get().equals(bound)) {
      throw Problem.of(Code.Q1203, "the token is not for the host " + asked.get())
          .withRemedy("quorate host token --host " + asked.get())
          .asException();
    }
    return bound;
  }

  private static void checkTaken(
      Hosts.Host holder, Hosts.Token token, Predicate<HostName> connected) {
    boolean meant = token.host().isPresent();
    if (holder.state() == Hosts.State.REVOKED) {
      if (!meant || !holder.revoked().map(token.created()::isAfter).orElse(false)) {
        throw Problem.of(Code.Q1206, "the host %s is revoked".formatted(holder.name()))
            .withRemedy("quorate host token --host " + holder.name())
            .asException();
      }
    } else if (!meant
        || !token.created().isAfter(holder.joined())
        || connected.test(holder.name())) {
      throw Problem.of(Code.Q1213, "a host %s has already joined".formatted(holder.name()))
          .withRemedy("choose another name, or stop the agent that uses it")
          .asException();
    }
  }

  private RuntimeException unknownToken(String address) {
    wrong.wrong(address);
    return Problem.of(Code.Q1202, "the token is unknown, used or expired")
        .withRemedy("quorate host token --host NAME")
        .asException();
  }

  private static String subject(Application application) {
    return application.host().matches("[a-z0-9-]{1,40}") ? application.host() : "unnamed host";
  }

  private static String digest(String token) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
