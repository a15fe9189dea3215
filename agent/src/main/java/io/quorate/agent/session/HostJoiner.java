package io.quorate.agent.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.Pin;
import io.quorate.common.tls.PinnedTrust;
import io.quorate.common.wire.IdentityWire;
import io.quorate.common.wire.Protocol;
import io.quorate.common.wire.v1.AgentServiceGrpcClient;
import io.quorate.common.wire.v1.JoinReply;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Joins this host to a coordinator.
 *
 * <ol>
 *   <li>Create a key and store it durably. The key never leaves this host.
 *   <li>Connect to the coordinator, and look for the pinned certificate authority in the
 *       certificate chain that the server presents. If it is missing, close the connection before
 *       anything is sent. The token is only sent over a connection that has passed this check.
 *   <li>Check the reply. It must contain a certificate for this key, and the pinned authority must
 *       be among its authorities.
 *   <li>Store the identity in one atomic write. If anything is lost before that, the host can join
 *       again with the same token: for ten minutes it gets the same identity.
 * </ol>
 */
public final class HostJoiner {
  private final Vertx vertx;
  private final IdentityFiles files;
  private final InstantSource clock;
  private final String version;

  public HostJoiner(Vertx vertx, IdentityFiles files, InstantSource clock, String version) {
    this.vertx = vertx;
    this.files = files;
    this.clock = clock;
    this.version = version;
  }

  /** The content of the command line that {@code quorate host token} prints for the operator. */
  public record Invitation(
      List<Endpoint> coordinators, Pin pin, String token, Optional<HostName> host) {
    public Invitation {
      coordinators = List.copyOf(coordinators);
    }

    @Override
    public String toString() {
      return "an invitation from " + coordinators;
    }
  }

  /**
   * Joins at the first coordinator that can be reached and is active. If this coordinator refuses,
   * the others are not tried. Blocks.
   */
  public Identity join(Invitation invitation) {
    Optional<Identity> already = files.load();
    if (already.isPresent()) {
      throw Problem.of(Code.Q1213, "this host has already joined, as " + already.get().host())
          .withRemedy(
              "to join again, stop the agent, and run: mv %1$s %1$s.$(date +%%s)"
                  .formatted(files.directory()))
          .asException();
    }
    QuorateException last =
        Problem.of(Code.Q1301, "no coordinator is named")
            .withRemedy("run the line that this prints: quorate host token --host NAME")
            .asException();
    for (Endpoint endpoint : invitation.coordinators()) {
      try {
        return join(endpoint, invitation);
      } catch (QuorateException failure) {
        if (failure.problem().code() != Code.Q1401 && failure.problem().code() != Code.Q1325) {
          throw failure;
        }
        last = failure;
      }
    }
    throw last;
  }

  private Identity join(Endpoint endpoint, Invitation invitation) {
    KeyPair keys = files.pendingKey();
    IdentityWire.Application application =
        new IdentityWire.Application(
            invitation.token(),
            invitation.host().map(HostName::value).orElse(""),
            CertificateRequest.make(keys),
            version,
            Protocol.highest(),
            clock.instant());
    try (CoordinatorClient client =
        new CoordinatorClient(vertx, Optional.empty(), PinnedTrust.of(invitation.pin(), clock))) {
      JoinReply reply =
          BlockingWait.on(
              client.unary(endpoint, AgentServiceGrpcClient.Join, IdentityWire.toWire(application)),
              CoordinatorClient.TIMEOUT.plus(Duration.ofSeconds(15)));
      Identity identity =
          identity(keys, () -> IdentityWire.fromWire(reply), Optional.of(invitation.pin()));
      files.saveCoordinators(invitation.coordinators());
      files.save(identity);
      return identity;
    } catch (IOException e) {
      throw CoordinatorClient.explained(endpoint, e);
    }
  }

  /**
   * Creates the identity from the coordinator's reply. Throws Q1205 if the reply does not match the
   * key or the pin.
   */
  static Identity identity(
      KeyPair keys, Supplier<IdentityWire.Certified> reply, Optional<Pin> pin) {
    try {
      X509Certificate certificate = reply.get().certificate();
      List<X509Certificate> trusted = reply.get().authorities();
      if (!certificate.getPublicKey().equals(keys.getPublic()) || trusted.isEmpty()) {
        throw new IllegalArgumentException("it is for another key");
      }
      if (pin.isPresent() && trusted.stream().noneMatch(pin.get()::matches)) {
        throw new IllegalArgumentException("its certificate authorities do not match the pin");
      }
      return new Identity(new Credentials(keys.getPrivate(), List.of(certificate)), trusted);
    } catch (IllegalArgumentException | QuorateException e) {
      throw new QuorateException(
          Problem.of(Code.Q1205, "the coordinator's reply is not usable: " + e.getMessage()), e);
    }
  }
}
