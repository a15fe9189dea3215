package io.quorate.coordinator.api.noun;

import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.apiv1.AlarmsView;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.maintain.MaintenanceService;
import java.util.List;

/** The routes that maintain the databases of a cluster. */
public final class MaintenanceRoutes {
  private MaintenanceRoutes() {}

  public static List<Route> of(MaintenanceService maintenance) {
    return List.of(
        Route.post("/v1/clusters/{cluster}/compact")
            .role(Role.OPERATOR)
            .audited("compact")
            .summary("Delete the history of all keys")
            .query("keep", "integer", "how many of the newest revisions stay; 0 by default")
            .gives(Changed.class)
            .answers(
                ask ->
                    ChangeAnswers.changed(
                        maintenance.compact(
                            ask.cluster(),
                            ask.number("keep", 0, 0, Long.MAX_VALUE),
                            ask.caller()))),
        Route.post("/v1/clusters/{cluster}/defragment")
            .role(Role.OPERATOR)
            .audited("defrag")
            .summary("Defragment members, one after the other")
            .takes(Requests.Defragment.class)
            .gives(Changed.class)
            .answers(
                ask ->
                    ChangeAnswers.changed(
                        maintenance.defragment(
                            ask.cluster(), ask.body(Requests.Defragment.class), ask.caller()))),
        Route.post("/v1/clusters/{cluster}/isolate")
            .role(Role.OPERATOR)
            .audited("member isolate")
            .summary("Compare the data of the members, and stop the one whose data differs")
            .gives(Changed.class)
            .answers(
                ask -> ChangeAnswers.changed(maintenance.isolate(ask.cluster(), ask.caller()))),
        Route.get("/v1/clusters/{cluster}/alarms")
            .role(Role.VIEWER)
            .summary("The alarms that etcd has raised")
            .gives(AlarmsView.class)
            .answers(ask -> Answer.of(maintenance.alarms(ask.cluster()))),
        Route.post("/v1/clusters/{cluster}/alarms/clear")
            .role(Role.OPERATOR)
            .audited("alarm clear")
            .summary("Remove the causes of the alarms, and clear them")
            .gives(Changed.class)
            .answers(
                ask ->
                    ChangeAnswers.changed(maintenance.clearAlarms(ask.cluster(), ask.caller()))));
  }
}
