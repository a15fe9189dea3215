package io.quorate.coordinator.apiv1;

import java.time.Instant;
import java.util.List;

/**
 * The coordinator's own certificate authorities.
 *
 * @param number of the authorities that sign new certificates for hosts and operators
 * @param pin of the authority that certifies the coordinator
 * @param notAfter when that authority expires
 * @param hosts those that do not have the present authorities
 * @param operators those whose newest certificate did not come with the present authorities
 */
public record AuthoritiesView(
    Phase phase,
    long number,
    String pin,
    Instant notAfter,
    List<Client> hosts,
    List<Client> operators) {
  public AuthoritiesView {
    hosts = List.copyOf(hosts);
    operators = List.copyOf(operators);
  }

  public enum Phase {
    /** No replacement is under way. */
    STABLE,
    /** Old and new authorities are trusted. At the end, the old ones are removed. */
    REPLACING,
    /** Old and new authorities are trusted. At the end, the new ones are removed. */
    REVERTING
  }

  /**
   * @param connected always false for an operator
   */
  public record Client(String name, State state, boolean connected) {}

  public enum State {
    /**
     * The client will keep its access, but it trusts other authorities than the coordinator does.
     */
    OUTDATED_TRUST,
    /** The end of the replacement would lock the client out. */
    OUTDATED_CERTIFICATE,
    /** The authority of its certificate was removed. */
    LOCKED_OUT
  }
}
