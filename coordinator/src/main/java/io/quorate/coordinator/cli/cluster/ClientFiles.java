package io.quorate.coordinator.cli.cluster;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.SecretFiles;
import io.quorate.coordinator.apiv1.AccessView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Optional;

/** Creates the files of a client. The private key is created on this machine, and stays here. */
public final class ClientFiles {
  private ClientFiles() {}

  /** Writes ca.crt, client.crt and client.key. */
  public static AccessView.Credential create(
      Session session, String cluster, String name, Optional<Duration> ttl, Path folder) {
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    Requests.Credential request =
        new Requests.Credential(
            name, CertificateRequest.makePem(keys), ttl.map(Duration::toSeconds));
    AccessView.Credential credential =
        session
            .api()
            .post(
                "/v1/clusters/" + Api.encoded(cluster) + "/client-certificates",
                request,
                AccessView.Credential.class);
    try {
      Files.createDirectories(folder);
      SecretFiles.write(folder.resolve("client.key"), Keys.toPem(keys.getPrivate()));
      Files.writeString(folder.resolve("client.crt"), credential.certificatePem());
      Files.writeString(folder.resolve("ca.crt"), credential.access().authorityPem());
    } catch (IOException e) {
      throw notWritten(folder, e);
    }
    return credential;
  }

  /** Adds client.pem with the certificate and the key, for programs that want them in one file. */
  public static void combine(Path folder) {
    try {
      SecretFiles.write(
          folder.resolve("client.pem"),
          Files.readString(folder.resolve("client.crt"))
              + Files.readString(folder.resolve("client.key")));
    } catch (IOException e) {
      throw notWritten(folder, e);
    }
  }

  private static QuorateException notWritten(Path folder, IOException e) {
    return new QuorateException(
        Problem.of(Code.Q1404, "%s cannot be written".formatted(folder))
            .withCause(String.valueOf(e.getMessage())),
        e);
  }
}
