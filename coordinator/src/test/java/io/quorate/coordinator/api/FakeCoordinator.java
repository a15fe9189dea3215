package io.quorate.coordinator.api;

import io.quorate.coordinator.apiv1.AuthoritiesView;
import io.quorate.coordinator.apiv1.AuthoritiesView.Client;
import io.quorate.coordinator.apiv1.AuthoritiesView.Phase;
import io.quorate.coordinator.apiv1.AuthoritiesView.State;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.service.CoordinatorService;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** One host and one operator never renew their certificates. */
final class FakeCoordinator extends CoordinatorService {
  private final Told told;
  private AuthoritiesView view = view(Phase.STABLE, 1, List.of(), List.of());

  @SuppressWarnings("NullAway") // every method that is called is replaced below
  FakeCoordinator(Told told) {
    super(null, null, null, null);
    this.told = told;
  }

  @Override
  public synchronized AuthoritiesView start() {
    return change(Phase.REPLACING, 2, State.OUTDATED_CERTIFICATE);
  }

  @Override
  public synchronized AuthoritiesView revert() {
    return change(Phase.REVERTING, 1, State.OUTDATED_TRUST);
  }

  @Override
  public synchronized AuthoritiesView finish(List<String> accepted, X509Certificate caller) {
    return change(Phase.STABLE, 2, State.LOCKED_OUT);
  }

  @Override
  public synchronized AuthoritiesView authorities() {
    return told.answer("authorities", view);
  }

  @Override
  public Instant notAfter() {
    return ViewSamples.NOW.plus(Duration.ofDays(3650));
  }

  @Override
  public List<Finding> findings() {
    return List.of();
  }

  private AuthoritiesView change(Phase phase, int number, State state) {
    view =
        view(
            phase,
            number,
            List.of(new Client("node-3", state, phase == Phase.REPLACING)),
            List.of(new Client("bob", state, false)));
    return authorities();
  }

  private AuthoritiesView view(
      Phase phase, int number, List<Client> hosts, List<Client> operators) {
    return new AuthoritiesView(
        phase, number, "sha256:" + ViewSamples.DIGEST, notAfter(), hosts, operators);
  }
}
