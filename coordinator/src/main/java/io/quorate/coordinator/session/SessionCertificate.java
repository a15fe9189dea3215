package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.pki.AuthoritySets;
import io.quorate.coordinator.pki.TrustedSets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Checks the certificate of an open stream. TLS checks a certificate only when the connection
 * begins.
 */
final class SessionCertificate {
  static final Problem AUTHORITY_REMOVED =
      Problem.of(Code.Q1217, "the authority of the agent's certificate was removed")
          .withRemedy("quorate explain Q1217");

  /**
   * Each renewal costs two handshakes and some writes to the disk, so not all agents must renew at
   * once.
   */
  private static final int RENEWALS_PER_SECOND = 20;

  private final AuthoritySets sets;
  private final TrustedSets issuedWith;
  private final Instant notAfter;

  /** When it is this agent's turn: 0 for the first agent, 1 for the last one. */
  private final double turn = ThreadLocalRandom.current().nextDouble();

  private double secondsOutdated;

  SessionCertificate(X509Certificate certificate, AuthoritySets sets) {
    this.sets = sets;
    this.issuedWith = TrustedSets.in(certificate);
    this.notAfter = certificate.getNotAfter().toInstant();
  }

  /** Ends the stream, or asks for a renewal, if necessary. */
  void check(AgentStream stream, Instant now, int connectedAgents, int millisSinceLastCheck) {
    TrustedSets trusted = sets.trusted();
    if (now.isAfter(notAfter)) {
      stream.goodbye(Problem.of(Code.Q1206, "the agent's certificate has expired"));
    } else if (!trusted.contains(issuedWith.signer())) {
      stream.goodbye(AUTHORITY_REMOVED);
    } else {
      secondsOutdated =
          trusted.equals(issuedWith) ? 0 : secondsOutdated + millisSinceLastCheck / 1e3;
      stream.askForRenewal(secondsOutdated > turn * connectedAgents / RENEWALS_PER_SECOND);
    }
  }
}
