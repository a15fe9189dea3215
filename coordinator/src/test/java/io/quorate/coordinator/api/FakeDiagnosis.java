package io.quorate.coordinator.api;

import io.quorate.coordinator.apiv1.DiagnosisView;
import io.quorate.coordinator.service.inspect.DiagnosisService;
import java.util.List;

final class FakeDiagnosis extends DiagnosisService {
  private final Told told;

  @SuppressWarnings("NullAway") // every method that is called is replaced below
  FakeDiagnosis(Told told) {
    super(null, null, null, null, null);
    this.told = told;
  }

  @Override
  public DiagnosisView diagnose(String name, boolean comparesData) {
    DiagnosisView.Conclusion conclusion =
        new DiagnosisView.Conclusion(
            "Q2101",
            "etcd-2 does not serve: another process has its port",
            List.of(
                "it logged: \u001b[31mbind: address already in use",
                "its service is starting, after 2 restarts"),
            List.of("on the host: ss -ltnp"));
    return told.answer(
        "diagnose",
        name,
        new DiagnosisView(
            name,
            List.of(conclusion),
            comparesData ? List.of() : List.of("the data of the members was not compared")));
  }
}
