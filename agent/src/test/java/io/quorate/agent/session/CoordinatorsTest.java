package io.quorate.agent.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How an agent searches for the active coordinator. */
class CoordinatorsTest {
  @TempDir private Path folder;
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private Coordinators start() {
    Duration day = Duration.ofDays(1);
    Authority authority = Authority.create("test", KeyAlgorithm.ECDSA_P256, day, Instant.EPOCH);
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    X509Certificate own =
        authority.issue(
            CertificateTemplate.of("h1", day, CertificateTemplate.Usage.CLIENT)
                .withUri("quorate://agent/h1"),
            keys.getPublic(),
            Instant.EPOCH);
    return new Coordinators(
        vertx,
        new IdentityFiles(folder),
        new Identity(
            new Credentials(keys.getPrivate(), List.of(own)), List.of(authority.certificate())),
        List.of(Endpoint.parse("a:1")));
  }

  private static String attempts(Coordinators coordinators, int count) {
    StringBuilder hosts = new StringBuilder();
    for (int i = 0; i < count; i++) {
      hosts.append(coordinators.route().endpoint().host());
      coordinators.next();
    }
    return hosts.toString();
  }

  @Test
  void itTriesTheActiveOneFirstAndThenAllOthersAlsoAfterARestart() {
    Coordinators coordinators = start();
    assertTrue(coordinators.learn("c:1,b:1"));
    assertFalse(coordinators.learn(""));
    coordinators.saveLearned();
    assertEquals("acbca", attempts(coordinators, 5));
    assertEquals("cba", attempts(start(), 3));
  }

  @Test
  void nonsenseInAMessageOrInTheFileIsIgnored() throws IOException {
    String nonsense =
        "b:0,b:99999,../x:1,b\n:1,[:1," + "x".repeat(100_000) + ":1" + ",".repeat(100_000);
    Files.writeString(folder.resolve("coordinators-learned"), nonsense);
    Coordinators coordinators = start();
    assertFalse(coordinators.learn(nonsense));
    assertEquals("aa", attempts(coordinators, 2));
  }
}
