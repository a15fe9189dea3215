package io.quorate.coordinator.api.machine;

import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.apiv1.codec.ApiJson;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.Services;
import java.util.ArrayList;
import java.util.List;

/**
 * The routes for other programs: health, metrics, service discovery, and the OpenAPI description of
 * all routes.
 */
public final class MachineRoutes {
  static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

  private MachineRoutes() {}

  public static List<Route> of(Services services, String version, List<Route> others) {
    List<Route> routes = new ArrayList<>();
    routes.add(
        Route.get("/healthz")
            .summary("Whether the coordinator serves and can read its store; for everybody")
            .givesText(Answer.TEXT)
            .answers(ask -> healthy(services)));
    routes.add(
        Route.get("/metrics")
            .role(Role.VIEWER)
            .summary("Numbers for Prometheus")
            .givesText(METRICS)
            .answers(
                ask -> Answer.large(() -> Answer.text(METRICS, Metrics.page(services, version)))));
    routes.add(
        Route.get("/sd/prometheus")
            .role(Role.VIEWER)
            .summary("Every etcd member as a target, for Prometheus' HTTP service discovery")
            .givesText(Answer.JSON)
            .answers(
                ask ->
                    Answer.large(
                        () ->
                            Answer.text(
                                Answer.JSON, ServiceDiscovery.page(services.clusters().all())))));
    List<Route> described = new ArrayList<>(others);
    described.addAll(routes);
    Route own =
        Route.get("/v1/openapi.json")
            .role(Role.VIEWER)
            .summary("This description")
            .givesText(Answer.JSON)
            .answers(ask -> Answer.text(Answer.JSON, description(described, version)));
    described.add(own);
    routes.add(own);
    return List.copyOf(routes);
  }

  private static Answer healthy(Services services) {
    services.audit().head();
    return Answer.text(Answer.TEXT, "ok\n");
  }

  private static String description(List<Route> routes, String version) {
    return ApiJson.indented(OpenApi.describe(routes, version)) + "\n";
  }
}
