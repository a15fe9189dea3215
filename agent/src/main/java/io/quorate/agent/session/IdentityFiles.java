package io.quorate.agent.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.SecretFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Stores the agent's identity. The agent creates its keys itself, and they never leave the host.
 *
 * <ol>
 *   <li>A new key is stored durably before the agent asks for a certificate for it. If the answer
 *       is lost or the agent crashes, the agent sends a request for the same key again, and gets
 *       the same certificate.
 *   <li>The key, the certificate and the coordinator's certificate authorities are in one file.
 *       This file is replaced in one atomic write, so the identity is always either the old one or
 *       the new one.
 *   <li>After that, the pending key is removed. If the agent crashes before it has removed the key,
 *       the next renewal uses the same key again.
 * </ol>
 */
public final class IdentityFiles {
  private final Path directory;

  public IdentityFiles(Path directory) {
    this.directory = directory;
    try {
      SecretFiles.makeDirectory(directory);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  Path directory() {
    return directory;
  }

  public Optional<Identity> load() {
    try {
      Optional<String> identity = SecretFiles.read(directory.resolve("identity.pem"));
      if (identity.isEmpty()) {
        return Optional.empty();
      }
      List<X509Certificate> certificates = Certificates.fromPem(identity.get());
      return Optional.of(
          new Identity(
              new Credentials(Keys.privateFromPem(identity.get()), certificates.subList(0, 1)),
              certificates.subList(1, certificates.size())));
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw failed(e);
    }
  }

  void save(Identity identity) {
    try {
      SecretFiles.write(
          directory.resolve("identity.pem"),
          identity.own().toPem() + io.quorate.common.pki.Pem.encode(identity.authorities()));
      SecretFiles.delete(directory.resolve("pending.pem"));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns the key for the next certificate. Creates the key if there is none. */
  KeyPair pendingKey() {
    Path file = directory.resolve("pending.pem");
    try {
      Optional<String> pending = SecretFiles.read(file);
      if (pending.isPresent()) {
        return Keys.pairFromPem(pending.get());
      }
      KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
      SecretFiles.write(file, Keys.toPem(keys));
      return keys;
    } catch (IOException | IllegalArgumentException e) {
      throw failed(e);
    }
  }

  /** Returns the coordinators that were given when this host joined. */
  List<Endpoint> coordinators() {
    try {
      return SecretFiles.read(directory.resolve("coordinators"))
          .map(text -> text.lines().map(Endpoint::parse).toList())
          .orElse(List.of());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  void saveCoordinators(List<Endpoint> endpoints) {
    try {
      StringBuilder lines = new StringBuilder();
      endpoints.forEach(endpoint -> lines.append(endpoint).append('\n'));
      SecretFiles.write(directory.resolve("coordinators"), lines.toString());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns the addresses that a coordinator has sent last. A damaged file counts as empty. */
  String learnedCoordinators() {
    try (InputStream in = Files.newInputStream(directory.resolve("coordinators-learned"))) {
      return new String(in.readNBytes(4096), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      return "";
    }
  }

  void saveLearnedCoordinators(String addresses) throws IOException {
    SecretFiles.write(directory.resolve("coordinators-learned"), addresses);
  }

  private QuorateException failed(Exception cause) {
    return new QuorateException(
        Problem.of(
                Code.Q2020,
                "the agent's identity in %s cannot be read or written: %s"
                    .formatted(directory, cause.getMessage()))
            .withRemedy("ls -l " + directory),
        cause);
  }
}
