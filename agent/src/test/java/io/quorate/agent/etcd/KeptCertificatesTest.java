package io.quorate.agent.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.agent.host.Access;
import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.host.SetClock;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.CertificateTemplate.Usage;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Somebody replaces the certificates of a member with wrong ones. */
class KeptCertificatesTest {
  private static final Duration VALIDITY = Duration.ofDays(90);
  private static final Path CERTIFICATE = Path.of("/ssl/etcd.pem");
  private static final Path KEY = Path.of("/ssl/etcd-key.pem");

  private final SetClock clock = new SetClock(Instant.parse("2026-01-01T00:00:00Z"));
  private final MemoryHost host =
      new MemoryHost(clock).withUser("etcd").withProgram("head", this::head);
  private final Authority trusted = authority();
  private final KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);

  @BeforeEach
  void files() throws IOException {
    host.makeDirectory(Path.of("/ssl"), Access.PUBLIC_DIRECTORY);
    write(KEY, Keys.toPem(keys.getPrivate()));
  }

  private Authority authority() {
    return Authority.create("etcd-ca", KeyAlgorithm.ECDSA_P256, VALIDITY, clock.instant());
  }

  private void write(Path file, String text) throws IOException {
    host.write(file, text.getBytes(StandardCharsets.UTF_8), Access.SECRET);
  }

  private void certify(Authority authority, KeyPair holder, Usage... usages) throws IOException {
    CertificateTemplate template = CertificateTemplate.of("etcd", VALIDITY, usages);
    write(CERTIFICATE, Pem.encode(authority.issue(template, holder.getPublic(), clock.instant())));
  }

  private CommandResult head(Command command) {
    try {
      return host.text(Path.of(command.arguments().getLast()))
          .map(text -> new CommandResult(0, text, "", false))
          .orElse(new CommandResult(1, "", "there is no such file", false));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private KeptCertificates certificates() {
    String authority = Pem.encode(trusted.certificate());
    return new KeptCertificates(
        host,
        new FormerUnit(
            "etcd.service",
            "etcd",
            new EtcdVersion(3, 5, 30),
            new MemberConfig.Directories("/srv/etcd", "/srv/log"),
            "x",
            true,
            new TreeMap<>(),
            false,
            new TreeMap<>(
                Map.of(
                    "cert-file", CERTIFICATE.toString(),
                    "key-file", KEY.toString(),
                    "peer-cert-file", CERTIFICATE.toString(),
                    "peer-key-file", KEY.toString())),
            new FormerUnit.Authorities(authority, authority)),
        Set.of("peer", "server", "agent"));
  }

  private String refusal() {
    return assertThrows(QuorateException.class, certificates()::read).problem().sentence();
  }

  @Test
  void certificatesThatTheMembersTrustAreRead() throws IOException {
    certify(trusted, keys, Usage.SERVER, Usage.CLIENT);
    assertEquals(Set.of("peer", "server", "agent"), certificates().read().keySet());
  }

  @Test
  void aCertificateOfAnotherAuthorityIsRefused() throws IOException {
    certify(authority(), keys, Usage.SERVER, Usage.CLIENT);
    assertEquals(
        "/ssl/etcd.pem (peer-cert-file) is not signed by an authority that the members trust",
        refusal());
  }

  @Test
  void aCertificateThatIsNotForClientsIsRefused() throws IOException {
    certify(trusted, keys, Usage.SERVER);
    assertEquals(
        "/ssl/etcd.pem (peer-cert-file) is not valid for clients, and members connect with it as"
            + " clients",
        refusal());
  }

  @Test
  void anotherKeyIsRefused() throws IOException {
    certify(trusted, Keys.generate(KeyAlgorithm.ECDSA_P256), Usage.SERVER, Usage.CLIENT);
    assertEquals(
        "/ssl/etcd.pem and /ssl/etcd-key.pem are not a certificate and its key", refusal());
  }

  @Test
  void aFileWithoutACertificateIsRefusedAndNotQuoted() throws IOException {
    write(CERTIFICATE, "root:secret");
    assertEquals(
        "/ssl/etcd.pem and /ssl/etcd-key.pem are not a certificate and its key", refusal());
  }

  @Test
  void aMissingFileIsNamed() {
    assertEquals("the user etcd cannot read /ssl/etcd.pem", refusal());
  }
}
