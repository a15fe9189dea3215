package io.quorate.coordinator.api;

import io.quorate.coordinator.api.machine.MachineRoutes;
import io.quorate.coordinator.api.noun.ActivityRoutes;
import io.quorate.coordinator.api.noun.AdoptionRoutes;
import io.quorate.coordinator.api.noun.AgentUpgradeRoutes;
import io.quorate.coordinator.api.noun.CatalogueRoutes;
import io.quorate.coordinator.api.noun.ClusterRoutes;
import io.quorate.coordinator.api.noun.CoordinatorRoutes;
import io.quorate.coordinator.api.noun.HostRoutes;
import io.quorate.coordinator.api.noun.InspectionRoutes;
import io.quorate.coordinator.api.noun.MaintenanceRoutes;
import io.quorate.coordinator.api.noun.MemberRoutes;
import io.quorate.coordinator.api.noun.OperatorRoutes;
import io.quorate.coordinator.api.noun.PlanRoutes;
import io.quorate.coordinator.api.noun.RolloutRoutes;
import io.quorate.coordinator.api.noun.SnapshotRoutes;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.api.route.Sleeper;
import io.quorate.coordinator.service.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists all routes of the API. A route that is not in this list does not exist. */
public final class RouteTable {
  private RouteTable() {}

  public static List<Route> of(ApiRouter.Setup setup, Sleeper pause) {
    Services services = setup.services();
    List<Route> routes = new ArrayList<>();
    Stream.of(
            PlanRoutes.of(services.clusters()),
            ClusterRoutes.of(services.clusters(), services.coordinator(), services.group()),
            RolloutRoutes.of(services.rollouts()),
            MemberRoutes.of(services.members()),
            SnapshotRoutes.of(services.snapshots()),
            MaintenanceRoutes.of(services.maintenance()),
            InspectionRoutes.of(services.disks(), services.diagnosis()),
            HostRoutes.of(services.hosts()),
            AgentUpgradeRoutes.of(services.upgrades()),
            AdoptionRoutes.of(services.adoption(), services.certificates()),
            CatalogueRoutes.of(services.releases()),
            OperatorRoutes.of(services.operators()),
            CoordinatorRoutes.of(services.coordinator(), services.group()),
            ActivityRoutes.of(services.activity(), services.audit(), setup.version(), pause))
        .forEach(routes::addAll);
    routes.addAll(MachineRoutes.of(services, setup.version(), List.copyOf(routes)));
    return List.copyOf(routes);
  }
}
