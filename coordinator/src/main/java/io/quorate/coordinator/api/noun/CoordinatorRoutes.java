package io.quorate.coordinator.api.noun;

import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.apiv1.AuthoritiesView;
import io.quorate.coordinator.apiv1.CoordinatorsView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.CoordinatorService;
import io.quorate.coordinator.service.GroupService;
import java.util.List;
import java.util.function.Function;

/** The routes for the coordinators and their own certificate authorities. */
public final class CoordinatorRoutes {
  private static final String PATH = "/v1/coordinator/authorities";

  private CoordinatorRoutes() {}

  public static List<Route> of(CoordinatorService service, GroupService group) {
    return List.of(
        Route.get("/v1/coordinators")
            .role(Role.VIEWER)
            .summary("All coordinators, and which one is active")
            .gives(CoordinatorsView.class)
            .answers(ask -> Answer.of(group.list())),
        change("add", "Allow another coordinator to use the store", group::add),
        change("remove", "Remove a coordinator that is not active", group::remove),
        Route.get(PATH)
            .role(Role.ADMIN)
            .summary(
                "The coordinator's authorities, and the hosts and operators that do not have them")
            .gives(AuthoritiesView.class)
            .answers(ask -> Answer.of(service.authorities())),
        Route.post(PATH + "/start")
            .role(Role.ADMIN)
            .audited("coordinator rotate-authority")
            .summary("Create new authorities, and trust them besides the old ones")
            .gives(AuthoritiesView.class)
            .answers(ask -> changed(service.start())),
        Route.post(PATH + "/revert")
            .role(Role.ADMIN)
            .audited("coordinator rotate-authority --revert")
            .summary("Let the old authorities sign again")
            .gives(AuthoritiesView.class)
            .answers(ask -> changed(service.revert())),
        Route.post(PATH + "/finish")
            .role(Role.ADMIN)
            .audited("coordinator rotate-authority --finish")
            .summary("Remove the authorities that no longer sign")
            .takes(Requests.RemoveAuthorities.class)
            .gives(AuthoritiesView.class)
            .answers(
                ask ->
                    changed(
                        service.finish(
                            ask.body(Requests.RemoveAuthorities.class).accept(),
                            ask.certificate()))));
  }

  private static Answer changed(AuthoritiesView view) {
    return Answer.of(view, "set %d signs; the pin is %s".formatted(view.number(), view.pin()));
  }

  private static Route change(
      String verb, String summary, Function<String, CoordinatorsView> change) {
    return Route.post("/v1/coordinators/" + verb)
        .role(Role.ADMIN)
        .audited("coordinator " + verb)
        .summary(summary)
        .takes(Requests.CoordinatorAddress.class)
        .gives(CoordinatorsView.class)
        .answers(
            ask -> Answer.of(change.apply(ask.body(Requests.CoordinatorAddress.class).address())));
  }
}
