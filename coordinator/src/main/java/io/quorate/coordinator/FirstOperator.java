package io.quorate.coordinator;

import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pem;
import io.quorate.common.pki.SecretFiles;
import io.quorate.coordinator.cli.context.ContextFile;
import io.quorate.coordinator.cli.context.ServerContext;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.pki.TrustedSets;
import io.quorate.coordinator.service.OperatorService;
import io.quorate.coordinator.store.Store;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the certificate of the first operator, and renews it. The first operator is an
 * administrator, because only an administrator can add other operators.
 *
 * <ol>
 *   <li>The first start creates the key and the certificate in the data directory. It also writes a
 *       context for them to the file where this user's command line looks for contexts, unless that
 *       file already has a context of this name.
 *   <li>At each start and every hour, the certificate is renewed if less than half of its validity
 *       is left. The key stays the same, and the certificate file is replaced atomically. So the
 *       contexts that name these files always work. The old certificate also stays valid until it
 *       expires.
 *   <li>The certificate is also renewed when the coordinator's authorities change. With new
 *       authorities it gets a new key, because whoever has copied the old authorities also has the
 *       old key.
 *   <li>If the first operator was revoked, the certificate is not renewed.
 *   <li>If one of the files was damaged after the first start, this is reported in the log. The
 *       coordinator starts anyway.
 * </ol>
 */
final class FirstOperator {
  private static final Logger LOG = LoggerFactory.getLogger(FirstOperator.class);
  private static final Duration VALIDITY = Duration.ofDays(365);
  private static final Duration LOOK = Duration.ofHours(1);
  private static final String CONTEXT = "local";
  private static final String NAME = "admin";

  private final Store store;
  private final Authorities authorities;
  private final OperatorService operators;
  private final InstantSource clock;
  private final ServerContext context;

  /** Returns the path of the first operator's certificate in a data directory. */
  static Path certificate(Path data) {
    return data.resolve("operator").resolve("operator.crt");
  }

  FirstOperator(
      Path data,
      String address,
      Store store,
      Authorities authorities,
      OperatorService operators,
      InstantSource clock) {
    this.store = store;
    this.authorities = authorities;
    this.operators = operators;
    this.clock = clock;
    Path directory = data.resolve("operator");
    this.context =
        new ServerContext(
            CONTEXT,
            address,
            directory.resolve("ca.crt"),
            directory.resolve("operator.crt"),
            directory.resolve("operator.key"));
  }

  /**
   * Creates the certificate and the contexts if they are missing.
   *
   * @param contextFile the context file of this user's command line
   */
  void ensure(Optional<Path> contextFile) throws IOException {
    if (Files.notExists(context.certificate())) {
      create();
    }
    renewIfDue();
    Path own = context.certificate().resolveSibling("contexts.yaml");
    try {
      if (!ContextFile.load(own).find(CONTEXT).equals(Optional.of(context))) {
        ContextFile.load(own).with(context).save();
      }
    } catch (RuntimeException e) {
      LOG.warn("the first operator's context {} cannot be written: {}", own, e.getMessage());
    }
    contextFile.ifPresent(file -> offer(file, own));
  }

  /** Checks the certificate every hour until Vert.x is closed. */
  void keepRenewed(Vertx vertx) {
    vertx.setPeriodic(
        LOOK.toMillis(),
        tick ->
            vertx
                .executeBlocking(this::renewIfDue, false)
                .onFailure(e -> LOG.error("the first operator's certificate was not checked", e)));
  }

  private void create() throws IOException {
    SecretFiles.makeDirectory(context.certificate().resolveSibling("."));
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    X509Certificate certificate =
        authorities.operator(NAME, Role.ADMIN, keys.getPublic(), VALIDITY);
    SecretFiles.write(context.ca(), Pem.encode(authorities.coordinatorAuthorities()));
    SecretFiles.write(context.key(), Keys.toPem(keys));
    SecretFiles.write(context.certificate(), Pem.encode(certificate));
    remember(certificate);
  }

  /**
   * Returns whether the certificate was renewed. If the renewal fails, the next check tries again.
   */
  synchronized boolean renewIfDue() {
    Path file = context.certificate();
    try {
      X509Certificate certificate = Certificates.fromPem(Files.readString(file)).getFirst();
      if (store.operators().find(Certificates.serial(certificate)).isEmpty()) {
        remember(certificate);
      }
      KeyPair keys = Keys.pairFromPem(Files.readString(context.key()));
      if (!isDue(certificate, keys)) {
        return false;
      }
      if (TrustedSets.in(certificate).signer() != authorities.sets().trusted().signer()) {
        keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
      }
      Optional<X509Certificate> fresh =
          operators.renew(
              certificate,
              new Caller(NAME, Role.ADMIN),
              keys.getPublic(),
              clock.instant().plus(VALIDITY),
              "coordinator");
      if (fresh.isPresent()) {
        // The certificate comes last, so that the renewal is still due after a crash.
        SecretFiles.write(context.ca(), Pem.encode(authorities.coordinatorAuthorities()));
        SecretFiles.write(context.key(), Keys.toPem(keys));
        SecretFiles.write(file, Pem.encode(fresh.get()));
        LOG.info(
            "renewed the certificate of the first operator; it is valid until {}",
            fresh.get().getNotAfter().toInstant());
      }
      return fresh.isPresent();
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "the first operator's certificate {} cannot be read or renewed ({}); to get another one,"
              + " move its directory aside and restart the coordinator",
          file,
          e.getMessage());
      return false;
    }
  }

  private boolean isDue(X509Certificate certificate, KeyPair keys) {
    Instant end = certificate.getNotAfter().toInstant();
    // No certificate ends later than its authority. So in the authority's last year, a new one
    // would not help.
    boolean endsSoon =
        !clock.instant().isBefore(end.minus(VALIDITY.dividedBy(2)))
            && end.plus(LOOK).isBefore(authorities.sets().notAfter());
    return endsSoon
        || operators.identify(List.of(certificate)).isEmpty()
        || !TrustedSets.in(certificate).equals(authorities.sets().trusted())
        || !certificate.getPublicKey().equals(keys.getPublic());
  }

  private void remember(X509Certificate certificate) {
    OperatorService.remember(
        store,
        certificate,
        NAME,
        Role.ADMIN,
        "first start",
        certificate.getNotBefore().toInstant());
  }

  /**
   * Writes the context for this user's command line. If the file cannot be written, the coordinator
   * starts anyway, because the same context is in the data directory.
   */
  private void offer(Path file, Path own) {
    try {
      if (ContextFile.load(file).find(CONTEXT).isEmpty()) {
        ContextFile.load(file).with(context).save();
        LOG.info("the first operator's context is in {}", file);
      }
    } catch (RuntimeException e) {
      LOG.info("no context was written to {} ({}); it is in {}", file, e.getMessage(), own);
    }
  }
}
