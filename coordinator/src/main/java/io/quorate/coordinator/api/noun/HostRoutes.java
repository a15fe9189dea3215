package io.quorate.coordinator.api.noun;

import io.quorate.common.model.HostName;
import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.api.route.ApiRequest;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.apiv1.HostView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.HostService;
import io.quorate.coordinator.session.Network;
import io.quorate.coordinator.session.TokenTerms;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes for hosts. */
public final class HostRoutes {
  private static final Duration USUAL_TOKEN = Duration.ofMinutes(10);

  private HostRoutes() {}

  public static List<Route> of(HostService service) {
    return List.of(
        Route.get("/v1/hosts")
            .role(Role.VIEWER)
            .summary("All hosts")
            .gives(HostView.All.class)
            .answers(ask -> Answer.large(() -> Answer.of(new HostView.All(service.all())))),
        Route.get("/v1/hosts/{host}")
            .role(Role.VIEWER)
            .summary("One host: facts, disks, members")
            .gives(HostView.class)
            .answers(ask -> Answer.of(service.host(ask.host()))),
        Route.post("/v1/host-tokens")
            .role(Role.ADMIN)
            .audited("host token")
            .summary("A token with which new hosts may join, each of them once")
            .takes(Requests.Token.class)
            .gives(HostView.Token.class)
            .answers(ask -> token(service, ask)),
        Route.post("/v1/hosts/{host}/revoke")
            .role(Role.ADMIN)
            .audited("host revoke")
            .summary("Never let this host in again")
            .query("confirm", "string", "the host's name once more, also while it carries members")
            .gives(HostView.class)
            .answers(ask -> Answer.of(revoke(service, ask))),
        Route.post("/v1/hosts/{host}/drain")
            .role(Role.OPERATOR)
            .audited("host drain")
            .summary("Move the next cluster's member off this host, until none is left")
            .takes(Requests.Drain.class)
            .gives(HostView.Stage.class)
            .answers(
                ask -> {
                  List<String> to = ask.body(Requests.Drain.class).to();
                  to.forEach(HostName::of);
                  return stage(service.drain(ask.host(), to, ask.caller()));
                }),
        Route.post("/v1/hosts/{host}/readdress")
            .role(Role.OPERATOR)
            .audited("host readdress")
            .summary("Give the next cluster's member on this host its new address")
            .takes(Requests.Readdress.class)
            .gives(HostView.Stage.class)
            .answers(
                ask ->
                    stage(
                        service.readdress(
                            ask.host(),
                            ask.body(Requests.Readdress.class).address(),
                            ask.caller()))));
  }

  private static HostView revoke(HostService service, ApiRequest ask) {
    Optional<String> confirmed = ask.text("confirm");
    confirmed.ifPresent(ask::confirmHost);
    return service.revoke(ask.host(), confirmed.isPresent(), ask.caller());
  }

  private static Answer stage(HostView.Stage stage) {
    return Answer.of(
        stage,
        stage
            .change()
            .map(c -> "%s, revision %d".formatted(c.cluster(), c.revision()))
            .orElse("nothing left"));
  }

  private static Answer token(HostService service, ApiRequest ask) {
    Requests.Token request = ask.body(Requests.Token.class);
    List<HostName> hosts =
        Stream.concat(request.host().stream(), request.hosts().stream()).map(HostName::of).toList();
    TokenTerms terms =
        new TokenTerms(
            hosts,
            request.count().orElse(Math.max(1L, hosts.size())),
            request.network().map(Network::parse),
            ClusterRoutes.ttl(request.ttlSeconds(), TokenTerms.LONGEST).orElse(USUAL_TOKEN));
    return Answer.of(service.token(terms, ask.caller()), "for " + terms.subject());
  }
}
