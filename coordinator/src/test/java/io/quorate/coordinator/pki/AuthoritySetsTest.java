package io.quorate.coordinator.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.Pin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of the coordinator's authorities, after a crash at each point of their replacement. */
class AuthoritySetsTest {
  @TempDir private Path folder;

  private Authorities restart() {
    return Authorities.open(folder, InstantSource.system());
  }

  private void assertTrusted(int signer, int other) {
    assertEquals(new TrustedSets(signer, other), restart().sets().trusted());
  }

  @Test
  void eachPhaseSurvivesARestartAndCanBeRepeated() {
    Pin first = restart().pin();
    twice(AuthoritySets::start, 2, 1);
    twice(AuthoritySets::revert, 1, 2);
    twice(AuthoritySets::start, 2, 1);
    twice(AuthoritySets::revert, 1, 2);
    twice(AuthoritySets::finish, 1, 1);
    twice(AuthoritySets::start, 3, 1);
    assertEquals(first, restart().pin());
    twice(AuthoritySets::finish, 3, 3);
    assertNotEquals(first, restart().pin());
  }

  private void twice(Consumer<AuthoritySets> change, int signer, int other) {
    for (int i = 0; i < 2; i++) {
      change.accept(restart().sets());
      assertTrusted(signer, other);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"agents", "operators", "coordinator"})
  void anIncompleteSetDoesNotCount(String purpose) throws IOException {
    Path obstacle = obstruct(purpose + "-ca.2.pem");
    assertThrows(QuorateException.class, restart().sets()::start);
    assertTrusted(1, 1);
    Files.delete(obstacle);
    restart().sets().start();
    assertTrusted(2, 1);
  }

  @Test
  void theKeysOfARemovedSetAreDeletedAtTheNextStart() throws IOException {
    restart().sets().start();
    Files.createFile(folder.resolve("removed.1"));
    assertTrusted(2, 2);
    assertFalse(Files.exists(folder.resolve("agents-ca.pem")));
    assertFalse(Files.exists(folder.resolve("coordinator-ca.pem")));
  }

  @Test
  void strangeFilesDoNotPreventAStart() throws IOException {
    Pin pin = restart().pin();
    for (String name :
        List.of(
            "removed.0",
            "removed.x",
            "removed.99999999999",
            "removed.9999",
            "reverted.1",
            "coordinator-ca.0.pem",
            "coordinator.pem")) {
      Files.writeString(folder.resolve(name), "nonsense");
    }
    assertTrue(pin.matches(restart().coordinator(List.of("localhost")).chain().getLast()));
    assertThrows(QuorateException.class, restart().sets()::start);
    assertTrusted(1, 1);
  }

  /**
   * Agents stop trusting the old authority, so a full disk must not keep the old certificate in
   * use.
   */
  @Test
  void aServerCertificateIsUsedAlsoIfItCannotBeStored() throws IOException {
    Authorities authorities = restart();
    authorities.coordinator(List.of("localhost"));
    authorities.sets().start();
    authorities.sets().finish();
    var unused = obstruct("coordinator.pem");
    assertTrue(
        authorities.pin().matches(authorities.coordinator(List.of("localhost")).chain().getLast()));
  }

  @Test
  void aSignedConfigurationCountsUntilItsAuthorityIsRemoved() {
    HostName host = HostName.of("node-1");
    byte[] text = {1};
    byte[] old = restart().signConfiguration(host, text);
    restart().sets().start();
    Authorities backup = restart();
    assertTrue(backup.signedConfiguration(host, text, old));
    restart().sets().finish();
    assertFalse(restart().signedConfiguration(host, text, old));
    assertTrue(backup.signedConfiguration(host, text, restart().signConfiguration(host, text)));
  }

  /** Lets writes of this file fail until the returned path is deleted. */
  private Path obstruct(String file) throws IOException {
    return Files.createDirectories(folder.resolve("." + file + ".new/obstacle"));
  }
}
