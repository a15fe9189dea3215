package io.quorate.coordinator.group;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.common.wire.GrpcProblems;
import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.edge.PeerCertificates;
import io.quorate.coordinator.session.AgentGateway;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;

/**
 * What a coordinator knows about the others, for its clients. Only clients with a certificate learn
 * their addresses.
 *
 * @param addresses of all coordinators, the active one first
 * @param reason why this coordinator does not answer itself
 */
public record Redirection(List<String> addresses, String reason) {

  public static void announce(HttpServerRequest request, List<String> addresses) {
    if (hasCertificate(request)) {
      request.response().putHeader(CoordinatorAddresses.HEADER, String.join(",", addresses));
    }
  }

  /**
   * Refuses the request without looking at it. So the client can send it to another coordinator.
   */
  public void refuse(HttpServerRequest request) {
    announce(request, addresses);
    request.exceptionHandler(clientHasLeft -> {});
    Problem problem =
        Problem.of(
                Code.Q1325,
                hasCertificate(request) ? reason : "this coordinator is not the active one",
                "quorate coordinator list")
            .withState("nothing was changed");
    HttpServerResponse response = request.response();
    if (AgentGateway.isAgentRequest(request)) {
      GrpcProblems.refuse(response, GrpcStatus.UNAVAILABLE, problem)
          .onSuccess(sent -> response.reset(0))
          // Otherwise a standby would keep a connection to each agent.
          .onSuccess(sent -> request.connection().shutdown());
    } else {
      Answer answer = Answer.error(CoordinatorAddresses.NOT_ACTIVE, problem);
      response
          .setStatusCode(answer.status())
          .putHeader(HttpHeaders.CONTENT_TYPE, answer.contentType())
          .end(answer.body())
          .onSuccess(
              sent -> request.connection().shutdown()); // so that no client can pile up answers
    }
  }

  private static boolean hasCertificate(HttpServerRequest request) {
    return !PeerCertificates.of(request.connection()).isEmpty();
  }
}
