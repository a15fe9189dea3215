package io.quorate.coordinator.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.ClientIdentity;
import io.quorate.coordinator.store.Hosts;
import io.quorate.coordinator.store.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Somebody has the key of the agents' old authority, and tries to get a certificate from the new
 * one.
 */
class StolenAuthorityTest {
  private static final HostName NODE = HostName.of("node-1");

  @TempDir private Path folder;
  private final MemoryStore store = new MemoryStore();
  private final Instant now = Instant.parse("2026-12-01T12:00:00Z");
  private final PublicKey thief = Keys.generate(KeyAlgorithm.ECDSA_P256).getPublic();
  private Authorities authorities;
  private Authority stolen;
  private X509Certificate real;

  @BeforeEach
  void steal() throws IOException {
    authorities = Authorities.open(folder, () -> now);
    stolen = Authority.fromPem(Files.readString(folder.resolve("agents-ca.pem")));
    real = authorities.agent(NODE, Keys.generate(KeyAlgorithm.ECDSA_P256).getPublic());
    store
        .hosts()
        .save(
            new Hosts.Host(
                NODE,
                Hosts.State.JOINED,
                Hosts.Serials.first(Certificates.serial(real)),
                now,
                Optional.empty()));
  }

  @Test
  void theRecordedSerialNumberDoesNotHelp() {
    assertEquals(Optional.empty(), authorities.holder(withSerialOf(real)));
  }

  @Test
  void aSerialNumberOfTheNewAuthorityDoesNotHelp() {
    authorities.sets().start();
    assertEquals(
        Optional.empty(), authorities.holder(withSerialOf(authorities.agent(NODE, thief))));
  }

  @Test
  void anUnknownCertificateIsRefusedAndTheRealHostIsNotLocked() {
    X509Certificate forged = withSerialOf(authorities.agent(NODE, thief));
    authorities.sets().start();
    assertEquals(
        Code.Q1217, assertThrows(QuorateException.class, () -> admit(forged)).problem().code());
    assertEquals(NODE, admit(real));
    authorities.sets().finish();
    assertEquals(Optional.empty(), authorities.holder(real));
  }

  private HostName admit(X509Certificate certificate) {
    return new AgentIdentities(store, authorities, () -> now)
        .admit((ClientIdentity.Agent) authorities.holder(certificate).orElseThrow(), certificate);
  }

  private X509Certificate withSerialOf(X509Certificate model) {
    return stolen.issue(
        CertificateTemplate.of(NODE.value(), Duration.ofDays(1), CertificateTemplate.Usage.CLIENT)
            .withUri("quorate://agent/" + NODE)
            .withSerial(model.getSerialNumber()),
        thief,
        now);
  }
}
