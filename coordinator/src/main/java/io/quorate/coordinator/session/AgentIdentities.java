package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.Certificates;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.ClientIdentity;
import io.quorate.coordinator.pki.TrustedSets;
import io.quorate.coordinator.store.ActivityLog;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.RecordLimit;
import io.quorate.coordinator.store.Store;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/**
 * Decides whether the certificate of an agent is accepted, and renews it.
 *
 * <ol>
 *   <li>The store knows the serial number of each host's current certificate, and after a renewal
 *       also that of the next one. Both are accepted. When the next certificate is used for the
 *       first time, it becomes the current one, and the old one becomes a former certificate.
 *   <li>A certificate that was created before the host last joined is refused. It belongs to a
 *       machine that was replaced.
 *   <li>A former certificate is only refused if it is used within {@link #IN_FLIGHT} of the change,
 *       because the message may have been sent before the change. If it is used later, two machines
 *       have keys of this host, and nobody knows which machine is the right one. So the host is
 *       revoked, its stream is closed, and an alarm is raised.
 *   <li>A certificate with an unknown serial number is accepted, with a warning. Usually it was
 *       issued after the backup from which the store was restored. Without this rule, a restore
 *       would lock out every agent that has renewed its certificate since the backup. But it is
 *       refused if its authority is being replaced, because the key of this authority may be
 *       stolen.
 *   <li>An agent can renew only its own certificate. The answer may be lost, so a second request
 *       with the same key gets the same serial number. The number of new keys is limited for each
 *       host (Q1214).
 * </ol>
 *
 * <p>So a copied key is detected when one of the two machines renews its certificate. It does not
 * remain usable until the certificate expires.
 */
public final class AgentIdentities {
  private static final Duration IN_FLIGHT = Duration.ofMinutes(2);

  private final Store store;
  private final Authorities authorities;
  private final InstantSource clock;
  private final SessionRecorder notes;
  private final RecordLimit renewals;

  /** When each host last changed to a new certificate, since this coordinator was started. */
  private final Map<HostName, Instant> changed = new ConcurrentHashMap<>();

  private final List<BiConsumer<HostName, Problem>> shutOut = new CopyOnWriteArrayList<>();

  public AgentIdentities(Store store, Authorities authorities, InstantSource clock) {
    this.store = store;
    this.authorities = authorities;
    this.clock = clock;
    this.notes = new SessionRecorder(store, clock);
    this.renewals = new RecordLimit(clock);
  }

  /** The listener is called when a host is revoked, so that it can close the stream of the host. */
  void onRevocation(BiConsumer<HostName, Problem> listener) {
    shutOut.add(listener);
  }

  /** Revokes the host and closes its stream. Returns when the revocation is stored. */
  public void revoke(HostName name, String by, String detail) {
    notes.audited(by, "host revoke", name.value(), detail);
    Problem problem = revoked(name);
    synchronized (this) {
      store.hosts().save(find(name).revokedAt(clock.instant()));
    }
    shutOut.forEach(listener -> listener.accept(name, problem));
  }

  /**
   * Revokes a host because its key was copied. The host must join again. If it is already revoked,
   * there is no second alarm, however many streams it has opened.
   */
  void lock(HostName name, Problem why) {
    synchronized (this) {
      Hosts.Host host = find(name);
      if (host.state() == Hosts.State.REVOKED) {
        return;
      }
      store.hosts().save(host.revokedAt(clock.instant()));
    }
    notes.alarm("identity locked", name.value(), why);
    shutOut.forEach(listener -> listener.accept(name, why));
  }

  /** Returns the host if its agent may use this certificate now. Otherwise throws the reason. */
  HostName admit(ClientIdentity.Agent agent, X509Certificate certificate) {
    Optional<Problem> refusal = judge(agent, certificate);
    if (refusal.isPresent()) {
      throw refusal.get().asException();
    }
    return agent.host();
  }

  private Optional<Problem> judge(ClientIdentity.Agent agent, X509Certificate certificate) {
    Problem copied;
    synchronized (this) {
      Hosts.Host host = find(agent.host());
      Hosts.Serials serials = host.serials();
      if (host.state() == Hosts.State.REVOKED) {
        return Optional.of(revoked(agent.host()));
      }
      if (serials.current().equals(agent.serial())) {
        return Optional.empty();
      }
      if (serials.next().equals(Optional.of(agent.serial()))) {
        adopt(host, agent.serial());
        return Optional.empty();
      }
      if (!serials.leftBehind().contains(agent.serial()) && madeSinceJoining(host, certificate)) {
        if (TrustedSets.in(certificate).signer() != authorities.sets().trusted().signer()) {
          return Optional.of(
              Problem.of(
                      Code.Q1217,
                      "this certificate of %s is not on record, and its authority is being replaced"
                          .formatted(host.name()))
                  .withRemedy("quorate explain Q1217"));
        }
        notes.event(
            ActivityLog.Severity.WARNING,
            Optional.empty(),
            host.name().value(),
            "uses a certificate of ours that is not on record; adopted, as after restoring the"
                + " coordinator from a backup");
        adopt(host, agent.serial());
        return Optional.empty();
      }
      if (!madeSinceJoining(host, certificate) || underWay(host)) {
        return Optional.of(
            Problem.of(Code.Q1206, "this certificate of %s was replaced".formatted(host.name())));
      }
      copied =
          Problem.of(
                  Code.Q1206,
                  "an old certificate of %s was used again: its key may have been copied, so the host is locked"
                      .formatted(host.name()))
              .withRemedy(
                  "find out who has the copy, then let the host join again: quorate host token --host "
                      + host.name());
    }
    lock(agent.host(), copied);
    return Optional.of(copied);
  }

  private void adopt(Hosts.Host host, String serial) {
    store.hosts().save(host.withSerials(host.serials().inUse(serial)));
    changed.put(host.name(), clock.instant());
  }

  private boolean underWay(Hosts.Host host) {
    Instant now = clock.instant();
    Instant change = changed.getOrDefault(host.name(), Instant.MIN);
    return !now.isBefore(change) && now.isBefore(change.plus(IN_FLIGHT));
  }

  /**
   * True if the certificate was created after the host last joined. Certificates are backdated by
   * one minute, and their times have no fractions of a second.
   */
  private static boolean madeSinceJoining(Hosts.Host host, X509Certificate certificate) {
    Instant made = certificate.getNotBefore().toInstant().plus(Duration.ofMinutes(1));
    return !made.isBefore(host.joined().minusSeconds(1));
  }

  /**
   * Returns a certificate for the key of the request. The caller's present certificate remains
   * valid.
   */
  synchronized X509Certificate renew(HostName name, CertificateRequest request) {
    PublicKey key = request.verifiedKey();
    Hosts.Host host = find(name);
    X509Certificate certificate = authorities.agent(name, key);
    String serial = Certificates.serial(certificate);
    Hosts.Serials serials = host.serials();
    if (!serial.equals(serials.current()) && !serials.next().equals(Optional.of(serial))) {
      String detail =
          renewals.next(name.value(), "serial " + serial).orElseThrow(() -> tooOften(name));
      notes.audited(name.value(), "host renew", name.value(), detail);
      store.hosts().save(host.withSerials(serials.withNext(serial)));
    }
    return certificate;
  }

  /**
   * Each new certificate creates a permanent record in the audit trail, so their number is limited.
   */
  private static QuorateException tooOften(HostName name) {
    return Problem.of(
            Code.Q1214,
            "%s has asked for more than %d new certificates within an hour"
                .formatted(name, RecordLimit.MOST))
        .withState("its present certificate stays valid")
        .withRemedy("on the host: journalctl -u quorate-agent")
        .asException();
  }

  private Hosts.Host find(HostName name) {
    return store
        .hosts()
        .find(name)
        .orElseThrow(
            () ->
                Problem.of(Code.Q1201, "no host %s has joined".formatted(name))
                    .withRemedy("quorate host token --host " + name)
                    .asException());
  }

  private static Problem revoked(HostName name) {
    return Problem.of(Code.Q1206, "the host %s is revoked".formatted(name))
        .withRemedy("to let it join again: quorate host token --host " + name);
  }
}
