package io.quorate.coordinator.apiv1;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One certificate of an operator. An operator can have several. */
public record OperatorView(
    String name,
    String role,
    String serial,
    Instant added,
    String by,
    Instant notAfter,
    Optional<Instant> revoked,
    boolean authorityRemoved) {

  public record All(List<OperatorView> operators) {
    public All {
      operators = List.copyOf(operators);
    }
  }

  /**
   * What a new operator needs for a context. The operator has created the key, and the coordinator
   * never sees it.
   */
  public record Credential(
      OperatorView operator, String certificatePem, String authorityPem, String address) {}
}
