package io.quorate.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.common.pki.Credentials;
import io.quorate.common.testing.Ports;
import io.quorate.common.tls.TlsOptions;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.store.StoreKey;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attacks on the files of a coordinator on standby. */
class FileServerTest {
  private static final StoreKey KEY = StoreKey.random();

  @TempDir private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private final int port = Ports.free();
  private Authorities authorities;
  private LocalFiles files;
  private StandbyServer server;
  private String sha256;

  @BeforeEach
  void start() {
    authorities = Authorities.open(folder.resolve("pki"), InstantSource.system());
    files = LocalFiles.open(folder, folder.resolve("snapshots"));
    sha256 =
        files.data().put(new ByteArrayInputStream(new byte[1_000_000]), Long.MAX_VALUE).sha256();
    server =
        new StandbyServer(
            TlsOptions.server(
                    authorities.coordinator(List.of("127.0.0.1")), authorities.clientAuthorities())
                .setHost("127.0.0.1")
                .setPort(port),
            files,
            KEY,
            () -> new Redirection(List.of("active:1"), "the active coordinator is active:1"));
  }

  @AfterEach
  void stop() {
    server.close();
    vertx.close().await();
  }

  private FileClient client(StoreKey key) {
    return new FileClient(vertx, authorities, key, "127.0.0.1:" + port, () -> true);
  }

  @Test
  void withoutTheKeyNothingIsListedReadOrChanged() {
    try (FileClient thief = client(StoreKey.random())) {
      assertThrows(IOException.class, () -> thief.list(FileKind.DATA));
      assertThrows(IOException.class, () -> thief.fetch(FileKind.DATA, sha256, files.releases()));
      assertThrows(IOException.class, () -> thief.send(FileKind.RELEASES, sha256, files.data()));
      assertThrows(IOException.class, () -> thief.delete(FileKind.DATA, sha256));
    }
    assertEquals(Set.of(sha256), files.data().digests());
    assertEquals(Set.of(), files.releases().digests());
  }

  @Test
  void aProofIsWorthNothingWithAnotherCertificate() {
    Credentials own = authorities.forOtherCoordinators();
    String proof = FileServer.proof(KEY, own.certificate());
    assertEquals("200 null", ask(Optional.of(own), proof));
    assertEquals("421 active:1", ask(Optional.of(authorities.forOtherCoordinators()), proof));
    assertEquals("421 null", ask(Optional.empty(), proof));
  }

  private String ask(Optional<Credentials> own, String proof) {
    HttpClient client =
        vertx.createHttpClient(
            TlsOptions.client(own, TlsOptions.authorities(authorities.coordinatorAuthorities())));
    return client
        .request(HttpMethod.GET, port, "127.0.0.1", FileKind.DATA.path())
        .compose(request -> request.putHeader(FileServer.PROOF, proof).send())
        .map(answer -> answer.statusCode() + " " + answer.getHeader(CoordinatorAddresses.HEADER))
        .eventually(client::close)
        .await();
  }

  @Test
  void aDamagedFileDoesNotSpreadAndNoPathLeadsOutside() throws IOException {
    try (FileClient active = client(KEY)) {
      active.send(FileKind.RELEASES, sha256, files.data());
      assertEquals(Set.of(sha256), active.list(FileKind.RELEASES));
      active.delete(FileKind.RELEASES, sha256);
      Files.writeString(files.data().path(sha256).orElseThrow(), "damaged");
      assertThrows(
          IOException.class, () -> active.delete(FileKind.RELEASES, "../../pki/agents-ca.pem"));
      assertThrows(IOException.class, () -> active.fetch(FileKind.DATA, sha256, files.releases()));
      assertThrows(IOException.class, () -> active.send(FileKind.RELEASES, sha256, files.data()));
    }
    assertEquals(Set.of(), files.releases().digests());
  }
}
