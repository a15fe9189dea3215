package io.quorate.coordinator.api.noun;

import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.apiv1.DiagnosisView;
import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.inspect.DiagnosisService;
import io.quorate.coordinator.service.inspect.DiskService;
import java.util.List;

/** The routes for disks and for the diagnosis. Those that put load on a host need an operator. */
public final class InspectionRoutes {
  private InspectionRoutes() {}

  public static List<Route> of(DiskService disks, DiagnosisService diagnosis) {
    return List.of(
        Route.get("/v1/disks")
            .role(Role.VIEWER)
            .summary("The disks of members, with the times of their syncs")
            .query(
                "of",
                "string",
                "a cluster or a host; without it, only the last reports of all hosts")
            .gives(DiskView.class)
            .answers(ask -> Answer.of(ask.text("of").map(disks::of).orElseGet(disks::all))),
        Route.post("/v1/hosts/{host}/disk-probe")
            .role(Role.OPERATOR)
            .audited("disk probe")
            .summary("Test how fast a directory syncs, for at most a minute")
            .takes(Requests.ProbeDisk.class)
            .gives(DiskView.Probe.class)
            .answers(ask -> Answer.of(disks.probe(ask.host(), ask.body(Requests.ProbeDisk.class)))),
        Route.get("/v1/clusters/{cluster}/diagnosis")
            .role(Role.OPERATOR)
            .summary("What is wrong with a cluster, with evidence and remedies")
            .query("quick", "boolean", "do not compare the data of the members")
            .gives(DiagnosisView.class)
            .answers(ask -> Answer.of(diagnosis.diagnose(ask.cluster(), !ask.flag("quick")))));
  }
}
