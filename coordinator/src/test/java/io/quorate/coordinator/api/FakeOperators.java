package io.quorate.coordinator.api;

import io.quorate.common.pki.Pem;
import io.quorate.coordinator.apiv1.OperatorView;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.ClientIdentity;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.OperatorService;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Two operators, one of them revoked. */
final class FakeOperators extends OperatorService {
  private final Told told;
  private final Authorities authorities;

  @SuppressWarnings("NullAway") // every method that is called is replaced below
  FakeOperators(Told told, Authorities authorities) {
    super(null, null, null, null);
    this.told = told;
    this.authorities = authorities;
  }

  /** Every certificate of the authority counts, also without a record. */
  @Override
  public Optional<Caller> identify(List<X509Certificate> chain) {
    return authorities
        .holder(chain.getFirst())
        .filter(holder -> holder instanceof ClientIdentity.Operator)
        .map(holder -> (ClientIdentity.Operator) holder)
        .map(operator -> new Caller(operator.name(), operator.role()));
  }

  @Override
  public List<OperatorView> all() {
    return told.answer(
        "operators",
        List.of(ViewSamples.operator("ann", false), ViewSamples.operator("bob", true)));
  }

  @Override
  public OperatorView.Credential add(
      String name, Role role, String csrPem, Optional<Duration> ttl, Caller by) {
    return told.answer(
        "operator " + name + " " + role.text(),
        new OperatorView.Credential(
            ViewSamples.operator(name, false),
            "CERTIFICATE\n",
            "CA\n",
            "coordinator.example:7443"));
  }

  @Override
  public synchronized List<OperatorView> revoke(String name, Caller by) {
    return told.answer("revokeOperator " + name, List.of(ViewSamples.operator(name, true)));
  }

  @Override
  public synchronized OperatorView.Credential renewOwn(X509Certificate shown, Caller caller) {
    return told.answer(
        "renewOperator",
        new OperatorView.Credential(
            ViewSamples.operator(caller.name(), false),
            Pem.encode(shown),
            Pem.encode(authorities.coordinatorAuthorities()),
            "coordinator.example:7443"));
  }
}
