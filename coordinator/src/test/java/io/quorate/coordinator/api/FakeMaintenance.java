package io.quorate.coordinator.api;

import io.quorate.coordinator.apiv1.AlarmsView;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.service.maintain.MaintenanceService;
import java.util.List;
import java.util.Optional;

/** The cluster prod has a full database, in which little is free. */
final class FakeMaintenance extends MaintenanceService {
  private final Told told;

  @SuppressWarnings("NullAway") // every method that is called is replaced below
  FakeMaintenance(Told told) {
    super(null, null, null);
    this.told = told;
  }

  @Override
  public Changed compact(String name, long keptRevisions, Caller by) {
    return told.answer("compact " + keptRevisions, name, FakeServices.begun());
  }

  @Override
  public Changed defragment(String name, Requests.Defragment request, Caller by) {
    return told.answer(
        "defragment " + request.accept(),
        name,
        request.all() ? FakeServices.begun() : new Changed(name, false, 42, Optional.empty()));
  }

  @Override
  public AlarmsView alarms(String name) {
    return told.answer(
        "alarms",
        name,
        new AlarmsView(
            name, List.of(new AlarmsView.Alarm("NOSPACE", "etcd-2", "8e9e05c52164694d"))));
  }

  @Override
  public Changed clearAlarms(String name, Caller by) {
    return told.answer("clearAlarms", name, FakeServices.begun());
  }

  @Override
  public Changed isolate(String name, Caller by) {
    return told.answer("isolate", name, FakeServices.begun());
  }
}
