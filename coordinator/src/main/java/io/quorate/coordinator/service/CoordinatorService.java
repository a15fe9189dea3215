package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.coordinator.apiv1.AuthoritiesView;
import io.quorate.coordinator.apiv1.AuthoritiesView.Client;
import io.quorate.coordinator.apiv1.AuthoritiesView.Phase;
import io.quorate.coordinator.apiv1.AuthoritiesView.State;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.pki.AuthoritySets;
import io.quorate.coordinator.pki.TrustedSets;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.Store;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Replaces the coordinator's own certificate authorities. This never affects an etcd.
 *
 * <ol>
 *   <li>{@link #start} creates new authorities. The coordinator accepts clients of both, and keeps
 *       its old server certificate. Agents and operators renew their certificates, and then trust
 *       both authorities.
 *   <li>{@link #finish} removes the old authorities, and the coordinator gets a new server
 *       certificate. Agents and operators renew their certificates again, and then trust only the
 *       new authority.
 *   <li>Between these two, {@link #revert} lets the old authorities sign again. Then {@link
 *       #finish} removes the new ones.
 * </ol>
 *
 * <p>Each call can be repeated. Nobody is locked out unless the caller accepts it, and the caller
 * never is.
 */
public class CoordinatorService {
  private static final String HOSTS = "hosts.locked-out";
  private static final String OPERATORS = "operators.locked-out";
  private static final Duration EXPIRES_SOON = Duration.ofDays(90);
  private static final int MOST_NAMES = 10;

  private final Store store;

  private final AuthoritySets sets;
  private final Predicate<HostName> isConnected;
  private final InstantSource clock;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  public CoordinatorService(
      Store store, AuthoritySets sets, Predicate<HostName> isConnected, InstantSource clock) {
    this.store = store;
    this.sets = sets;
    this.isConnected = isConnected;
    this.clock = clock;
  }

  /** The listener runs when the authorities may have changed, before the caller gets the answer. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  public synchronized AuthoritiesView start() {
    return change(sets::start);
  }

  public synchronized AuthoritiesView revert() {
    if (!sets.trusted().isReplacing()) {
      throw Problem.of(
              Code.Q1306,
              "the coordinator's authorities are not being replaced, so there is nothing to revert")
          .withState("nothing was changed")
          .withRemedy("quorate coordinator authorities")
          .asException();
    }
    return change(sets::revert);
  }

  public synchronized AuthoritiesView finish(List<String> accepted, X509Certificate caller) {
    if (!List.of(HOSTS, OPERATORS).containsAll(accepted)) {
      throw Problem.of(
              Code.Q1306, "only %s and %s can be accepted here".formatted(HOSTS, OPERATORS))
          .withState("nothing was changed")
          .asException();
    }
    TrustedSets trusted = sets.trusted();
    if (TrustedSets.in(caller).signer() != trusted.signer()) {
      throw Problem.of(Code.Q1323, "your own certificate would no longer work")
          .withState("nothing was changed")
          .withRemedy("quorate operator renew")
          .asException();
    }
    if (!accepted.contains(HOSTS)) {
      if (trusted.isReplacing()) {
        requireContactSinceRestore();
      }

      requireRenewed(
          hosts(trusted),
          "hosts",
          "start or upgrade their agents, which then renew their certificates",
          HOSTS);
    }
    if (!accepted.contains(OPERATORS)) {
      requireRenewed(
          operators(trusted), "operators", "each of them runs: quorate operator renew", OPERATORS);
    }
    if (trusted.isReplacing() && !trusted.isReverting()) {
      // They were handed out with the old pin, and perhaps to somebody with a stolen key.
      store.hosts().dropTokensExpiredBefore(Instant.MAX);
    }
    return change(sets::finish);
  }

  private static void requireRenewed(
      List<Client> clients, String kind, String remedy, String acceptance) {
    List<String> names =
        clients.stream()
            .filter(it -> it.state() == State.OUTDATED_CERTIFICATE)
            .map(Client::name)
            .toList();
    if (!names.isEmpty()) {
      throw Problem.of(
              Code.Q1323, "these %s would be locked out: %s".formatted(kind, listed(names)))
          .withState("nothing was changed")
          .withRemedy(remedy)
          .withRemedy("to continue without them, add: --accept " + acceptance)
          .asException();
    }
  }

  /** A restored store does not know which certificates the hosts have received since its backup. */
  private void requireContactSinceRestore() {
    List<String> names =
        store.hosts().list().stream()
            .filter(
                host ->
                    host.state() == Hosts.State.JOINED && !store.hostConfigs().known(host.name()))
            .map(host -> host.name().value())
            .toList();
    if (!names.isEmpty()) {
      throw Problem.of(
              Code.Q1323,
              "these hosts have not connected since the coordinator was restored: " + listed(names))
          .withState("nothing was changed")
          .withRemedy("start their agents")
          .withRemedy(
              "if the replacement was reverted after the backup: quorate coordinator rotate-authority --revert")
          .withRemedy("if it was finished after the backup, add: --accept " + HOSTS)
          .asException();
    }
  }

  private static String listed(List<String> names) {
    String first = names.stream().limit(MOST_NAMES).collect(Collectors.joining(", "));
    return names.size() <= MOST_NAMES
        ? first
        : "%s and %d more".formatted(first, names.size() - MOST_NAMES);
  }

  private AuthoritiesView change(Runnable change) {
    try {
      change.run();
    } finally {
      listeners.forEach(Runnable::run);
    }
    return authorities();
  }

  public synchronized AuthoritiesView authorities() {
    TrustedSets trusted = sets.trusted();
    Phase phase =
        trusted.isReverting()
            ? Phase.REVERTING
            : trusted.isReplacing() ? Phase.REPLACING : Phase.STABLE;
    return new AuthoritiesView(
        phase, trusted.signer(), sets.pin().text(), notAfter(), hosts(trusted), operators(trusted));
  }

  /** When the authority expires that certifies the coordinator. */
  public Instant notAfter() {
    return sets.notAfter();
  }

  /** The warnings for {@code quorate status}. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    if (notAfter().isBefore(clock.instant().plus(EXPIRES_SOON))) {
      findings.add(
          Finding.of(
              Code.Q2107,
              "the coordinator's certificate authorities expire at " + notAfter(),
              "",
              "quorate coordinator rotate-authority"));
    }
    if (sets.trusted().isReplacing()) {
      findings.add(
          Finding.of(
              Code.Q1323,
              "the coordinator still trusts both its old and its new authorities",
              "",
              "quorate coordinator rotate-authority --finish"));
    }
    return findings;
  }

  private List<Client> hosts(TrustedSets trusted) {
    return store.hosts().list().stream()
        .filter(host -> host.state() == Hosts.State.JOINED)
        .flatMap(
            host ->
                state(host.serials(), trusted)
                    .map(
                        state ->
                            new Client(host.name().value(), state, isConnected.test(host.name())))
                    .stream())
        .toList();
  }

  /**
   * An agent may have stored its next certificate without having used it. It then no longer has the
   * current one.
   */
  private static Optional<State> state(Hosts.Serials serials, TrustedSets trusted) {
    return serials
        .next()
        .flatMap(next -> state(next, trusted))
        .filter(State.OUTDATED_CERTIFICATE::equals)
        .or(() -> state(serials.current(), trusted));
  }

  /** Returns empty if the certificate came with the present authorities. */
  private static Optional<State> state(String serial, TrustedSets trusted) {
    TrustedSets issuedWith = TrustedSets.inSerial(serial);
    if (issuedWith.signer() == trusted.signer()) {
      return issuedWith.equals(trusted) ? Optional.empty() : Optional.of(State.OUTDATED_TRUST);
    }
    return Optional.of(
        trusted.contains(issuedWith.signer()) ? State.OUTDATED_CERTIFICATE : State.LOCKED_OUT);
  }

  private List<Client> operators(TrustedSets trusted) {
    Map<String, String> newest = new TreeMap<>();
    store.operators().list().stream()
        .filter(
            operator ->
                operator.revoked().isEmpty() && operator.notAfter().isAfter(clock.instant()))
        .forEach(operator -> newest.put(operator.name(), operator.serial()));
    List<Client> clients = new ArrayList<>();
    newest.forEach(
        (name, serial) ->
            state(serial, trusted).ifPresent(state -> clients.add(new Client(name, state, false))));
    return clients;
  }
}
