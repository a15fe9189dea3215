package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Pem;
import io.quorate.common.pki.Pin;
import io.quorate.coordinator.apiv1.OperatorView;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.ClientIdentity;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.pki.TrustedSets;
import io.quorate.coordinator.store.Operators;
import io.quorate.coordinator.store.RecordLimit;
import io.quorate.coordinator.store.Store;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Certifies operators and identifies them by their certificates. Every certificate is recorded, so
 * that it can be revoked.
 */
public class OperatorService {
  private static final Duration DEFAULT_TTL = Duration.ofDays(365);

  private final Store store;
  private final Authorities authorities;
  private final Supplier<String> address;
  private final InstantSource clock;
  private final RecordLimit renewals;

  public OperatorService(
      Store store, Authorities authorities, Supplier<String> address, InstantSource clock) {
    this.store = store;
    this.authorities = authorities;
    this.address = address;
    this.clock = clock;
    this.renewals = new RecordLimit(clock);
  }

  /**
   * Identifies an operator by a certificate that the operators' authority has signed, that is
   * recorded, and that nobody has revoked. A certificate without a record was made after the backup
   * from which the store was restored. It may have been revoked since, so it is refused.
   *
   * @param chain verified by TLS against all trusted authorities, the client's own first
   * @return empty if the caller is not an operator, for example an agent
   */
  public Optional<Caller> identify(List<X509Certificate> chain) {
    return chain.stream()
        .findFirst()
        .flatMap(authorities::holder)
        .filter(holder -> holder instanceof ClientIdentity.Operator)
        .map(holder -> (ClientIdentity.Operator) holder)
        .filter(
            holder ->
                store
                    .operators()
                    .find(holder.serial())
                    .filter(operator -> operator.revoked().isEmpty())
                    .filter(
                        operator -> operator.digest().equals(Optional.of(digest(chain.getFirst()))))
                    .isPresent())
        .map(holder -> new Caller(holder.name(), holder.role()));
  }

  public List<OperatorView> all() {
    return store.operators().list().stream().map(this::view).toList();
  }

  public OperatorView.Credential add(
      String name, Role role, String csrPem, Optional<Duration> ttl, Caller by) {
    X509Certificate certificate =
        authorities.operator(
            name, role, CertificateRequest.verifiedKeyFromPem(csrPem), ttl.orElse(DEFAULT_TTL));
    remember(store, certificate, name, role, by.name(), clock.instant());
    return credential(certificate);
  }

  /**
   * Returns the present authorities, and a certificate from them for the caller. The certificate
   * has the same key, role and end as the one that the caller has shown. So operators cannot
   * prolong their own access.
   */
  public synchronized OperatorView.Credential renewOwn(X509Certificate shown, Caller caller) {
    if (TrustedSets.in(shown).equals(authorities.sets().trusted())) {
      return credential(shown);
    }
    if (renewals.next(caller.name(), "").isEmpty()) {
      throw Problem.of(
              Code.Q1316,
              "%s has asked for more than %d new certificates within an hour"
                  .formatted(caller.name(), RecordLimit.MOST))
          .withState("nothing was changed")
          .withRemedy("copy the files that were already renewed, or try again in an hour")
          .asException();
    }
    Instant end = shown.getNotAfter().toInstant();
    return credential(
        renew(shown, caller, shown.getPublicKey(), end, caller.name())
            .orElseThrow(OperatorService::revokedMeanwhile));
  }

  private OperatorView.Credential credential(X509Certificate certificate) {
    return new OperatorView.Credential(
        view(store.operators().find(Certificates.serial(certificate)).orElseThrow()),
        Pem.encode(certificate),
        Pem.encode(authorities.coordinatorAuthorities()),
        address.get());
  }

  /**
   * Creates a new certificate for the holder of an old one, and records it before anybody can use
   * it. Returns empty if the old certificate was revoked.
   */
  public synchronized Optional<X509Certificate> renew(
      X509Certificate old, Caller holder, PublicKey key, Instant end, String by) {
    if (store
        .operators()
        .find(Certificates.serial(old))
        .flatMap(Operators.Operator::revoked)
        .isPresent()) {
      return Optional.empty();
    }
    Instant now = clock.instant();
    X509Certificate fresh = authorities.operator(holder.name(), holder.role(), key, end);
    String until = "until " + fresh.getNotAfter().toInstant();
    store.audit().append(now, by, "operator renew", holder.name(), "done", until);
    remember(store, fresh, holder.name(), holder.role(), by, now);
    return Optional.of(fresh);
  }

  public static Operators.Operator remember(
      Store store, X509Certificate certificate, String name, Role role, String by, Instant at) {
    Operators.Operator operator =
        new Operators.Operator(
            Certificates.serial(certificate),
            name,
            role.text(),
            at,
            by,
            certificate.getNotAfter().toInstant(),
            Optional.empty(),
            Optional.of(digest(certificate)));
    store.operators().save(operator);
    return operator;
  }

  /**
   * Revokes every certificate of that name at once. Nobody can revoke their own certificate, so one
   * administrator always remains.
   */
  public synchronized List<OperatorView> revoke(String name, Caller by) {
    if (name.equals(by.name())) {
      throw Problem.of(Code.Q1306, "you cannot revoke your own certificate")
          .withState("nothing was changed")
          .withRemedy("ask another admin")
          .asException();
    }
    List<Operators.Operator> ofCaller = named(by.name());
    if (!ofCaller.isEmpty() && ofCaller.stream().allMatch(o -> o.revoked().isPresent())) {
      // Otherwise two administrators who revoke each other at the same moment would both succeed.
      throw revokedMeanwhile();
    }
    List<Operators.Operator> found = named(name);
    if (found.isEmpty()) {
      throw Problem.of(Code.Q1314, "there is no operator " + name)
          .withState("nothing was changed")
          .withRemedy("quorate operator list")
          .asException();
    }
    Instant now = clock.instant();
    found.stream()
        .filter(o -> o.revoked().isEmpty())
        .forEach(o -> store.operators().save(o.revokedAt(now)));
    return named(name).stream().map(this::view).toList();
  }

  private static QuorateException revokedMeanwhile() {
    return Problem.of(Code.Q1302, "your own certificate was revoked a moment ago")
        .withState("nothing was changed")
        .withRemedy("ask another admin")
        .asException();
  }

  private static String digest(X509Certificate certificate) {
    return Pin.of(certificate).text();
  }

  private List<Operators.Operator> named(String name) {
    return store.operators().list().stream().filter(o -> o.name().equals(name)).toList();
  }

  private OperatorView view(Operators.Operator operator) {
    return new OperatorView(
        operator.name(),
        operator.role(),
        operator.serial(),
        operator.added(),
        operator.by(),
        operator.notAfter(),
        operator.revoked(),
        !authorities.sets().trusted().contains(TrustedSets.inSerial(operator.serial()).signer()));
  }
}
