package io.quorate.coordinator.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.coordinator.apiv1.AuthoritiesView;
import io.quorate.coordinator.apiv1.AuthoritiesView.Client;
import io.quorate.coordinator.apiv1.AuthoritiesView.Phase;
import io.quorate.coordinator.apiv1.AuthoritiesView.State;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.OperatorView;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.MemoryStore;
import io.quorate.coordinator.store.RecordLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who keeps access while the coordinator's authorities are replaced, and who does not get it. */
class CoordinatorServiceTest {
  private static final HostName NODE = HostName.of("node-1");
  private static final Caller ANN = new Caller("ann", Role.ADMIN);
  private static final Caller BOB = new Caller("bob", Role.VIEWER);

  @TempDir private Path folder;
  private final MemoryStore store = new MemoryStore();
  private final KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
  private Instant now = Instant.parse("2026-12-01T12:00:00Z");
  private Authorities authorities;
  private OperatorService operators;
  private CoordinatorService service;
  private X509Certificate ann;

  @BeforeEach
  void start() {
    authorities = Authorities.open(folder, () -> now);
    operators = new OperatorService(store, authorities, () -> "c:7443", () -> now);
    service = new CoordinatorService(store, authorities.sets(), host -> false, () -> now);
    ann = add(ANN);
  }

  @Test
  void nobodyIsLockedOutUnlessThisIsAcceptedAndTheCallerNever() {
    X509Certificate bob = add(BOB);
    save(Hosts.Serials.first(agentSerial()));
    service.start();
    refused("your own certificate", "hosts.locked-out", "operators.locked-out");
    ann = renew(ann, ANN);
    refused("can be accepted", "everything");
    refused("locked out: node-1", "operators.locked-out");
    refused("locked out: bob", "hosts.locked-out");
    assertEquals(Optional.of(BOB), operators.identify(List.of(bob)));

    AuthoritiesView view = service.finish(List.of("hosts.locked-out", "operators.locked-out"), ann);
    assertEquals(List.of(new Client("node-1", State.LOCKED_OUT, false)), view.hosts());
    assertEquals(
        List.of(State.OUTDATED_TRUST, State.LOCKED_OUT),
        view.operators().stream().map(Client::state).toList());
    assertEquals(Optional.empty(), operators.identify(List.of(bob)));
    assertEquals(Optional.of(ANN), operators.identify(List.of(ann)));
  }

  @Test
  void aReturnDoesNotWaitForThoseWhoNeverChanged() {
    save(Hosts.Serials.first(agentSerial()));
    service.start();
    service.revert();
    assertEquals(List.of(), service.finish(List.of(), ann).hosts());
    assertThrows(QuorateException.class, service::revert);
  }

  @Test
  void aReturnWaitsForThoseWhoMayHaveStoredANewCertificate() {
    X509Certificate bob = add(BOB);
    Hosts.Serials before = Hosts.Serials.first(agentSerial());
    service.start();
    save(before.withNext(agentSerial()));
    assertNotEquals(bob, renew(bob, BOB));
    service.revert();
    refused("locked out: node-1");
    refused("locked out: bob", "hosts.locked-out");
  }

  @Test
  void aRenewalGivesNothingMoreAndCannotFillTheAuditTrail() {
    X509Certificate bob = add(BOB);
    assertEquals(bob, renew(bob, BOB));
    service.start();
    for (int i = 0; i < RecordLimit.MOST; i++) {
      X509Certificate renewed = renew(bob, BOB);
      assertEquals(bob.getNotAfter(), renewed.getNotAfter());
      assertEquals(Optional.of(BOB), operators.identify(List.of(renewed)));
    }
    assertEquals(
        Code.Q1316, assertThrows(QuorateException.class, () -> renew(bob, BOB)).problem().code());
    assertEquals(RecordLimit.MOST, store.audit().list(0, 100).size());
  }

  @Test
  void aRevokedOperatorGetsNoCertificateAndNobodyWaitsForIt() {
    X509Certificate bob = add(BOB);
    service.start();
    operators.revoke("bob", ANN);
    assertEquals(
        Code.Q1302, assertThrows(QuorateException.class, () -> renew(bob, BOB)).problem().code());
    assertEquals(Phase.STABLE, service.finish(List.of(), renew(ann, ANN)).phase());
  }

  @Test
  void theKeyOfTheAuthorityAndARecordedSerialNumberMakeNoOperator() throws IOException {
    X509Certificate forged =
        Authority.fromPem(Files.readString(folder.resolve("operators-ca.pem")))
            .issue(
                CertificateTemplate.of("ann", Duration.ofDays(1), CertificateTemplate.Usage.CLIENT)
                    .withOrganization("admin")
                    .withUri("quorate://operator/ann")
                    .withSerial(ann.getSerialNumber()),
                Keys.generate(KeyAlgorithm.ECDSA_P256).getPublic(),
                now);
    assertTrue(authorities.holder(forged).isPresent());
    assertEquals(Optional.empty(), operators.identify(List.of(forged)));
  }

  /** The hosts may have returned to the old authorities after the backup. */
  @Test
  void aRestoredCoordinatorDoesNotRelyOnItsRecordsOfHosts() {
    service.start();
    ann = renew(ann, ANN);
    save(Hosts.Serials.first(agentSerial()));
    store.restored();
    refused("since the coordinator was restored: node-1");
  }

  @Test
  void tokensEndWithTheOldAuthorities() {
    store
        .hosts()
        .addTokens(
            List.of(
                new Hosts.Token(
                    "ab", Optional.empty(), now, now.plusSeconds(600), "ann", Optional.empty())));
    service.start();
    assertTrue(store.hosts().hasToken("ab"));
    service.finish(List.of(), renew(ann, ANN));
    assertFalse(store.hosts().hasToken("ab"));
  }

  @Test
  void theStatusWarnsBeforeTheAuthoritiesExpireAndUntilTheyAreReplaced() {
    now = service.notAfter().minus(Duration.ofDays(91));
    assertEquals(List.of(), service.findings());
    now = now.plus(Duration.ofDays(2));
    service.start();
    assertEquals(
        List.of("Q2107", "Q1323"), service.findings().stream().map(Finding::code).toList());
    service.finish(List.of(), add(ANN));
    assertEquals(List.of(), service.findings());
  }

  private void refused(String words, String... accepted) {
    String message =
        assertThrows(QuorateException.class, () -> service.finish(List.of(accepted), ann))
            .problem()
            .sentence();
    assertTrue(message.contains(words), message);
    assertNotEquals(Phase.STABLE, service.authorities().phase());
  }

  private X509Certificate add(Caller who) {
    return certificate(
        operators.add(
            who.name(), who.role(), CertificateRequest.makePem(keys), Optional.empty(), ANN));
  }

  private X509Certificate renew(X509Certificate old, Caller who) {
    now = now.plusSeconds(1);
    return certificate(operators.renewOwn(old, who));
  }

  private static X509Certificate certificate(OperatorView.Credential credential) {
    return Certificates.fromPem(credential.certificatePem()).getFirst();
  }

  private String agentSerial() {
    return Certificates.serial(authorities.agent(NODE, keys.getPublic()));
  }

  private void save(Hosts.Serials serials) {
    store.hosts().save(new Hosts.Host(NODE, Hosts.State.JOINED, serials, now, Optional.empty()));
  }
}
