package io.quorate.coordinator.api.noun;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.api.route.ApiRequest;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.apiv1.AccessView;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.ClusterStatus;
import io.quorate.coordinator.apiv1.Handover;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.ClusterService;
import io.quorate.coordinator.service.CoordinatorService;
import io.quorate.coordinator.service.GroupService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routes for the status of clusters, their cluster files, their deletion, and their clients'
 * access.
 */
public final class ClusterRoutes {
  private ClusterRoutes() {}

  public static List<Route> of(
      ClusterService clusters, CoordinatorService coordinator, GroupService group) {
    return List.of(
        Route.get("/v1/clusters")
            .role(Role.VIEWER)
            .summary("How all clusters are, worst first")
            .gives(ClusterStatus.All.class)
            .answers(ask -> Answer.large(() -> Answer.of(all(clusters, coordinator, group)))),
        Route.get("/v1/clusters/{cluster}")
            .role(Role.VIEWER)
            .summary("How one cluster is, with its members")
            .gives(ClusterStatus.class)
            .answers(ask -> Answer.of(clusters.status(ask.cluster()))),
        Route.get("/v1/clusters/{cluster}/file")
            .role(Role.VIEWER)
            .summary("The owner's file as it was applied")
            .query("revision", "integer", "an earlier revision")
            .givesText("application/yaml")
            .answers(
                ask ->
                    Answer.text("application/yaml", clusters.text(ask.cluster(), revision(ask)))),
        Route.delete("/v1/clusters/{cluster}")
            .role(Role.ADMIN)
            .audited("delete")
            .summary("Stop a cluster and forget it; its data stays on the hosts, renamed")
            .query("confirm", "string", "the cluster's name once more")
            .gives(Changed.class)
            .answers(
                ask -> {
                  ask.confirm(ask.text("confirm").orElse(""));
                  return ChangeAnswers.changed(clusters.delete(ask.cluster(), ask.caller()));
                }),
        Route.post("/v1/clusters/{cluster}/forget")
            .role(Role.ADMIN)
            .audited("forget")
            .summary("Stop watching or managing a cluster, which continues to run")
            .gives(Changed.class)
            .answers(ask -> ChangeAnswers.changed(clusters.forget(ask.cluster(), ask.caller()))),
        Route.post("/v1/clusters/{cluster}/certificates/extend")
            .role(Role.ADMIN)
            .audited("certificates extend")
            .summary("Give all members certificates with the longest validity")
            .gives(Changed.class)
            .answers(
                ask ->
                    ChangeAnswers.changed(
                        clusters.extendCertificates(ask.cluster(), ask.caller()))),
        Route.post("/v1/clusters/{cluster}/handover")
            .role(Role.ADMIN)
            .audited("handover")
            .summary("What is needed to run a cluster without Quorate, with its authorities' keys")
            .gives(Handover.class)
            .answers(ask -> Answer.of(clusters.handover(ask.cluster(), ask.caller()))),
        Route.get("/v1/clusters/{cluster}/access")
            .role(Role.VIEWER)
            .summary("Where clients reach it, and whom they trust")
            .gives(AccessView.class)
            .answers(ask -> Answer.of(clusters.access(ask.cluster()))),
        Route.post("/v1/clusters/{cluster}/client-certificates")
            .role(Role.ADMIN)
            .audited("client certificate")
            .summary("Certify a client's own key for the cluster")
            .takes(Requests.Credential.class)
            .gives(AccessView.Credential.class)
            .answers(ask -> certify(clusters, ask)));
  }

  private static Optional<Long> revision(ApiRequest ask) {
    long revision = ask.number("revision", 0, 1, Long.MAX_VALUE);
    return revision == 0 ? Optional.empty() : Optional.of(revision);
  }

  private static Answer certify(ClusterService clusters, ApiRequest ask) {
    Requests.Credential request = ask.body(Requests.Credential.class);
    AccessView.Credential credential =
        clusters.clientCertificate(
            ask.cluster(),
            request.commonName(),
            request.csrPem(),
            request.ttlSeconds().map(Duration::ofSeconds),
            ask.caller());
    return Answer.of(credential, "serial " + credential.serial() + " for " + request.commonName());
  }

  static Optional<Duration> ttl(Optional<Long> seconds, Duration longest) {
    if (seconds.isPresent() && (seconds.get() < 1 || seconds.get() > longest.toSeconds())) {
      throw Problem.of(Code.Q1306, "ttlSeconds must be from 1 to %d".formatted(longest.toSeconds()))
          .asException();
    }
    return seconds.map(Duration::ofSeconds);
  }

  private static ClusterStatus.All all(
      ClusterService clusters, CoordinatorService coordinator, GroupService group) {
    return new ClusterStatus.All(
        clusters.all(),
        Stream.of(clusters.findings(), coordinator.findings(), group.list().findings())
            .flatMap(List::stream)
            .toList());
  }
}
