package io.quorate.coordinator.service.check;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.Operation.Port;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.PortAttempt;
import io.quorate.common.model.OperationOutcome.Reach;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.HostOperations.Question;
import io.quorate.coordinator.spec.ClusterSpec.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks whether each host can reach the ports of the other members, and resolve their names.
 *
 * <ol>
 *   <li>The hosts of new members open their ports.
 *   <li>All hosts try all ports.
 *   <li>The hosts close their ports, and say which ones were still open.
 * </ol>
 *
 * A failed attempt counts only if somebody is known to have listened: the agent, or a member that
 * its own host has reached. A blocked peer port fails the check. A blocked client port only warns,
 * because etcd itself does not need it between the hosts.
 */
final class NetworkChecks {
  private final HostOperations operations;

  NetworkChecks(HostOperations operations) {
    this.operations = operations;
  }

  /**
   * @param running the members that listen already
   * @param added the members that do not exist yet
   * @param onlyAdded leaves out the connections between running members
   */
  List<Check> of(ClusterName cluster, List<Member> running, List<Member> added, boolean onlyAdded) {
    List<Member> all = Stream.concat(running.stream(), added.stream()).toList();
    Map<Question, Member> sources = new LinkedHashMap<>();
    for (Member source : all) {
      List<Member> targets =
          onlyAdded && running.contains(source)
              ? Stream.concat(Stream.of(source), added.stream()).toList()
              : all;
      sources.put(
          new Question(
              source.host(),
              new Operation.TryPorts(
                  targets.stream().flatMap(it -> ports(it).stream()).distinct().toList())),
          source);
    }
    var unused =
        operations.ask(
            added.stream()
                .map(it -> new Question(it.host(), new Operation.OpenPorts(cluster, ports(it))))
                .toList());
    Map<Question, OperationOutcome.Result> tried = operations.ask(List.copyOf(sources.keySet()));
    Map<Port, Member> listening = close(cluster, added);
    sources.forEach(
        (question, source) -> {
          if (running.contains(source)
              && tried.get(question)
                  instanceof OperationOutcome.TriedPorts(List<PortAttempt> attempts)) {
            ports(source).stream()
                .filter(port -> attempts.contains(new PortAttempt(port, Reach.CONNECTED)))
                .forEach(port -> listening.put(port, source));
          }
        });
    List<Check> checks = new ArrayList<>();
    sources.forEach(
        (question, source) -> {
          if (tried.get(question)
              instanceof OperationOutcome.TriedPorts(List<PortAttempt> attempts)) {
            checks.add(names(source, attempts));
            checks.add(reach(source, attempts, listening, true));
            checks.add(reach(source, attempts, listening, false));
          } else if (tried.get(question) instanceof OperationOutcome.Failed failed) {
            checks.add(CheckResults.notChecked(source.host().value(), "network.peer", failed));
          }
        });
    return checks;
  }

  private static List<Port> ports(Member member) {
    return List.of(
        new Port(member.address(), member.peerPort()),
        new Port(member.address(), member.clientPort()));
  }

  /** A host is believed only about its own ports. */
  private Map<Port, Member> close(ClusterName cluster, List<Member> added) {
    Operation.Task close = new Operation.OpenPorts(cluster, List.of());
    Map<Question, OperationOutcome.Result> answers =
        operations.ask(added.stream().map(it -> new Question(it.host(), close)).toList());
    Map<Port, Member> listening = new HashMap<>();
    for (Member member : added) {
      if (answers.get(new Question(member.host(), close))
          instanceof OperationOutcome.ClosedPorts(List<Port> closed)) {
        ports(member).stream()
            .filter(closed::contains)
            .forEach(port -> listening.put(port, member));
      }
    }
    return listening;
  }

  private static Check names(Member source, List<PortAttempt> attempts) {
    String host = source.host().value();
    String unknown =
        attempts.stream()
            .filter(it -> it.reach() == Reach.UNKNOWN_NAME)
            .map(it -> it.port().address())
            .distinct()
            .collect(Collectors.joining(", "));
    return unknown.isEmpty()
        ? CheckResults.passed(host, "network.names", "")
        : CheckResults.failed(
            host,
            "network.names",
            Problem.of(
                Code.Q2035,
                "%s cannot resolve %s".formatted(host, unknown),
                "add it to the DNS, or to /etc/hosts on %s; or use an IP address in the cluster file"
                    .formatted(host)));
  }

  private static Check reach(
      Member source, List<PortAttempt> attempts, Map<Port, Member> listening, boolean isPeerPort) {
    String host = source.host().value();
    String name = isPeerPort ? "network.peer" : "network.client";
    List<String> reached = new ArrayList<>();
    List<String> blocked = new ArrayList<>();
    for (PortAttempt attempt : attempts) {
      Member target = listening.get(attempt.port());
      if (target == null
          || target.equals(source)
          || (target.peerPort() == attempt.port().number()) != isPeerPort) {
        continue;
      }
      String place =
          "%s at %s port %d".formatted(target.host(), target.address(), attempt.port().number());
      switch (attempt.reach()) {
        case CONNECTED -> reached.add(target.host().value());
        case REJECTED -> blocked.add(place + " (rejected)");
        case NO_ANSWER -> blocked.add(place + " (no answer)");
        case UNKNOWN_NAME -> {}
      }
    }
    if (blocked.isEmpty()) {
      return CheckResults.passed(
          host,
          name,
          reached.isEmpty()
              ? "no other port could be tried"
              : "reaches " + String.join(", ", reached));
    }
    Problem problem =
        Problem.of(
            Code.Q2034,
            "%s cannot reach %s".formatted(host, String.join(", ", blocked)),
            "allow this port in the firewalls of both hosts and between them, and check the routes");
    return isPeerPort
        ? CheckResults.failed(host, name, problem)
        : CheckResults.warned(host, name, problem);
  }
}
