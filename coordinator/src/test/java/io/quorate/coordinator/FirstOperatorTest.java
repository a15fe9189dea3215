package io.quorate.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pem;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.OperatorService;
import io.quorate.coordinator.store.MemoryStore;
import io.quorate.coordinator.store.Operators;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first administrator can still log in after years, with the files of the first start. */
class FirstOperatorTest {
  @TempDir private Path data;
  private final MemoryStore store = new MemoryStore();
  private Instant now = Instant.parse("2026-12-01T12:00:00Z");
  private Authorities authorities;
  private OperatorService operators;
  private FirstOperator first;

  @BeforeEach
  void start() throws IOException {
    authorities = Authorities.open(data.resolve("pki"), () -> now);
    operators = new OperatorService(store, authorities, () -> "c:7443", () -> now);
    first = new FirstOperator(data, "c:7443", store, authorities, operators, () -> now);
    first.ensure(Optional.empty());
  }

  @Test
  void isRenewedWellBeforeItsEndAndTheSameFilesWork() throws IOException {
    X509Certificate before = certificate();
    now = now.plus(Duration.ofDays(180));
    assertFalse(first.renewIfDue());
    now = now.plus(Duration.ofDays(4));
    assertTrue(first.renewIfDue());
    assertFalse(first.renewIfDue(), "once is enough");

    X509Certificate after = certificate();
    assertNotEquals(before, after);
    assertEquals(before.getPublicKey(), after.getPublicKey());
    Credentials.fromPem(
        Files.readString(file("operator.key")) + Files.readString(file("operator.crt")));
    assertEquals(
        List.of(Certificates.serial(before), Certificates.serial(after)),
        store.operators().list().stream().map(Operators.Operator::serial).toList());
    assertEquals(Optional.of(new Caller("admin", Role.ADMIN)), caller(after));
    assertEquals(Optional.of(new Caller("admin", Role.ADMIN)), caller(before), "until it ends");
    now = now.plus(Duration.ofDays(300));
    assertEquals(Optional.empty(), caller(before));
    assertTrue(caller(after).isPresent());
  }

  /** The coordinator was off for two years. */
  @Test
  void isRenewedAtAStartAfterItsEnd() throws IOException {
    now = now.plus(Duration.ofDays(730));
    first.ensure(Optional.empty());
    assertTrue(caller(certificate()).isPresent());
  }

  /** Whoever has copied the old authorities has also copied the old key. */
  @Test
  void getsANewKeyWithNewAuthoritiesAlsoAfterACrashBetweenItsFiles() throws IOException {
    X509Certificate old = certificate();
    authorities.sets().start();
    assertTrue(first.renewIfDue());
    Files.writeString(file("operator.crt"), Pem.encode(old));
    first.ensure(Optional.empty());
    assertNotEquals(old.getPublicKey(), certificate().getPublicKey());
    assertEquals(
        Keys.pairFromPem(Files.readString(file("operator.key"))).getPublic(),
        certificate().getPublicKey());
  }

  /** As docs/coordinator-authorities.md describes it. */
  @Test
  void worksAgainAfterTheAuthoritiesHaveExpired() throws IOException {
    now = authorities.sets().notAfter().minus(Duration.ofDays(10));
    assertTrue(first.renewIfDue());
    assertFalse(first.renewIfDue(), "another certificate would end at the same time");
    now = now.plus(Duration.ofDays(20));
    assertEquals(Optional.empty(), caller(certificate()));
    Files.createFile(data.resolve("pki/removed.1"));
    start();
    assertTrue(caller(certificate()).isPresent());
    assertEquals(
        Pem.encode(authorities.coordinatorAuthorities()), Files.readString(file("ca.crt")));
  }

  @Test
  void isRenewedIfAnEarlyVersionHasNotRecordedItsDigest() throws IOException {
    Operators.Operator it = store.operators().list().getFirst();
    store
        .operators()
        .save(
            new Operators.Operator(
                it.serial(),
                it.name(),
                it.role(),
                it.added(),
                it.by(),
                it.notAfter(),
                it.revoked(),
                Optional.empty()));
    assertEquals(Optional.empty(), caller(certificate()));
    first.ensure(Optional.empty());
    assertTrue(caller(certificate()).isPresent());
  }

  @Test
  void aRevokedOneStaysRevoked() throws IOException {
    operators.revoke("admin", new Caller("ann", Role.ADMIN));
    now = now.plus(Duration.ofDays(300));
    assertFalse(first.renewIfDue());
    first.ensure(Optional.empty());
    assertEquals(Optional.empty(), caller(certificate()));
    assertEquals(1, store.operators().list().size());
  }

  @Test
  void damagedFilesDoNotPreventAStart() throws IOException {
    Files.writeString(file("operator.crt"), "nonsense");
    Files.writeString(file("contexts.yaml"), "]");
    first.ensure(Optional.of(file("contexts.yaml")));
    assertEquals("nonsense", Files.readString(file("operator.crt")));
  }

  private Optional<Caller> caller(X509Certificate certificate) {
    return operators.identify(List.of(certificate));
  }

  private X509Certificate certificate() throws IOException {
    return Certificates.fromPem(Files.readString(file("operator.crt"))).getFirst();
  }

  private Path file(String name) {
    return data.resolve("operator").resolve(name);
  }
}
