package io.quorate.coordinator.cli.fleet;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Pem;
import io.quorate.common.pki.SecretFiles;
import io.quorate.coordinator.apiv1.OperatorView;
import io.quorate.coordinator.cli.context.ServerContext;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.Session;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/** Renews the files with which the command line connects to the coordinator. */
final class OwnCertificate {
  private OwnCertificate() {}

  /**
   * The files work together at every moment, so the renewal can be repeated after an interruption.
   */
  static OperatorView.Credential renew(Session session) {
    ServerContext context = session.context();
    Api api = session.api();
    try {
      // Check this first: after the request, the coordinator no longer waits for this operator.
      Path authorities = replaceable(context.ca());
      Path certificate = replaceable(context.certificate());
      if (authorities.equals(certificate)) {
        throw new IOException(certificate + " contains both the certificate and the authority");
      }
      OperatorView.Credential credential =
          api.post("/v1/operators/renew", OperatorView.Credential.class);
      check(credential, Certificates.fromPem(Files.readString(certificate)).getFirst());
      replace(authorities, credential.authorityPem());
      replace(certificate, credential.certificatePem());
      session.reconnect();
      return credential;
    } catch (IOException | IllegalArgumentException e) {
      throw new QuorateException(
          Problem.of(
                  Code.Q1323,
                  "the files of the context %s cannot be renewed".formatted(context.name()))
              .withCause(
                  e instanceof AccessDeniedException
                      ? "no permission to write " + e.getMessage()
                      : String.valueOf(e.getMessage()))
              .withRemedy(
                  "use separate files for key, certificate and authority, and run as their owner: quorate operator renew")
              .withRemedy(
                  "or ask an admin for new files: quorate operator add NAME --role ROLE --out DIR"),
          e);
    }
  }

  private static Path replaceable(Path named) throws IOException {
    Path file = named.toRealPath();
    if (Files.readString(file).contains(Pem.PRIVATE_KEY)) {
      throw new IOException(file + " also contains a private key");
    }
    SecretFiles.checkReplaceable(file);
    return file;
  }

  private static void check(OperatorView.Credential answer, X509Certificate present)
      throws IOException {
    List<X509Certificate> own = Certificates.fromPem(answer.certificatePem());
    if (own.size() != 1
        || !own.getFirst().getPublicKey().equals(present.getPublicKey())
        || Certificates.fromPem(answer.authorityPem()).isEmpty()) {
      throw new IOException(
          "the answer does not contain an authority and a certificate for your key");
    }
  }

  private static void replace(Path file, String pem) throws IOException {
    List<X509Certificate> certificates = Certificates.fromPem(pem);
    if (!Certificates.fromPem(Files.readString(file)).equals(certificates)) {
      SecretFiles.replace(file, Pem.encode(certificates));
    }
  }
}
