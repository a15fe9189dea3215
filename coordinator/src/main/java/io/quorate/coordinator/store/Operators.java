package io.quorate.coordinator.store;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Stores every certificate that was issued for an operator, and whether it was revoked. */
public final class Operators {
  private static final Kind<Operator> KIND =
      new Kind<>("operator", Operator.class, Operator::serial);

  private final StoreChanges changes;
  private final InMemoryRecords<Operator> operators;
  private final SetAside setAside;

  /**
   * @param serial the serial number of the certificate, in hex
   * @param digest of the whole certificate. Whoever has the authority's key can copy a serial
   *     number, but not this. Early versions did not store it; their certificates are refused
   */
  public record Operator(
      String serial,
      String name,
      String role,
      Instant added,
      String by,
      Instant notAfter,
      Optional<Instant> revoked,
      Optional<String> digest) {
    public Operator {
      Hosts.Serials.check(serial);
    }

    public Operator revokedAt(Instant at) {
      return new Operator(serial, name, role, added, by, notAfter, Optional.of(at), digest);
    }
  }

  Operators(StoreChanges changes, SetAside setAside) {
    this.changes = changes;
    this.setAside = setAside;
    this.operators = new InMemoryRecords<>(changes, KIND);
  }

  List<InMemoryRecords<?>> held() {
    return List.of(operators);
  }

  /** Returns all operator certificates, the oldest first. */
  public List<Operator> list() {
    return operators.all().stream().sorted(Comparator.comparing(Operator::added)).toList();
  }

  /**
   * Finds the operator with this certificate. Refuses an unknown certificate with Q1318 if there is
   * an operator whose record cannot be read: the certificate may belong to that record, and the
   * record may say that it is revoked.
   */
  public Optional<Operator> find(String serial) {
    Optional<Operator> found = operators.get(serial);
    if (found.isEmpty() && setAside.has(KIND)) {
      throw Problem.of(
              Code.Q1318, "the record of an operator cannot be read; this certificate may be his")
          .withState("nothing was changed")
          .withRemedy("ask an admin for a new operator certificate")
          .asException();
    }
    return found;
  }

  /** Adds the operator, or replaces the record of the same certificate. */
  public void save(Operator operator) {
    changes.make(
        change -> {
          operators.put(change, operator);
          return operator;
        });
  }
}
