package io.quorate.coordinator.service.check;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.apiv1.CheckReport.Result;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks what the coordinator already knows about a host that will get a member. */
final class HostChecks {
  private static final long CLOCK_WARNING_MILLIS = 1_000;
  private static final long CLOCK_LIMIT_MILLIS = 30_000;

  private final ServiceContext context;

  HostChecks(ServiceContext context) {
    this.context = context;
  }

  List<Check> of(ClusterSpec.Member member, ClusterSpec wanted, long clockOffsetMillis) {
    List<Check> checks = new ArrayList<>();
    checks.add(clock(member.host().value(), clockOffsetMillis));
    checks.add(address(member));
    checks.addAll(neighbours(member, wanted));
    return checks;
  }

  private static Check clock(String host, long offset) {
    String detail = "%.1f s off".formatted(offset / 1000.0);
    if (Math.abs(offset) > CLOCK_LIMIT_MILLIS) {
      return CheckResults.failed(
          host,
          "clock.offset",
          Problem.of(Code.Q1209, "the clock of " + host + " is " + detail, "synchronise it"));
    }
    boolean isOff = Math.abs(offset) > CLOCK_WARNING_MILLIS;
    return new Check(
        host,
        "clock.offset",
        isOff ? Result.WARN : Result.PASS,
        isOff ? Code.Q2109.name() : "",
        detail,
        "");
  }

  /** A literal address must be one of the host's own. Names are not resolved here. */
  private Check address(ClusterSpec.Member member) {
    String host = member.host().value();
    List<String> addresses =
        context.agents().seen(member.host()).map(s -> s.facts().addresses()).orElse(List.of());
    boolean literal = member.address().contains(":") || member.address().matches("[0-9.]+");
    boolean loopback = member.address().startsWith("127.") || member.address().equals("::1");
    if (!literal || loopback || addresses.isEmpty() || addresses.contains(member.address())) {
      return CheckResults.passed(host, "host.address", member.address());
    }
    return CheckResults.failed(
        host,
        "host.address",
        Problem.of(
            Code.Q2010,
            "%s is not an address of host %s, which has %s"
                .formatted(member.address(), host, String.join(", ", addresses)),
            "give the host the address; on it: systemctl restart quorate-agent"));
  }

  /** Looks for ports and directories that a member of another cluster on the host also uses. */
  private List<Check> neighbours(ClusterSpec.Member member, ClusterSpec wanted) {
    List<Check> found = new ArrayList<>();
    for (Cluster other : context.store().clusters().on(member.host())) {
      if (other.name().equals(wanted.cluster())) {
        continue;
      }
      other.spec().members().stream()
          .filter(m -> m.host().equals(member.host()))
          .flatMap(m -> sharedResource(member, wanted, m, other.spec()).stream())
          .map(
              what ->
                  CheckResults.failed(
                      member.host().value(),
                      "host.neighbours",
                      Problem.of(
                          Code.Q1008,
                          "%s and %s both use %s on %s"
                              .formatted(wanted.cluster(), other.name(), what, member.host()),
                          "give one of them other ports or paths")))
          .forEach(found::add);
    }
    return found;
  }

  private static Optional<String> sharedResource(
      ClusterSpec.Member one, ClusterSpec wanted, ClusterSpec.Member two, ClusterSpec other) {
    Optional<Integer> port =
        Stream.of(one.clientPort(), one.peerPort())
            .filter(p -> p == two.clientPort() || p == two.peerPort())
            .findFirst();
    if (port.isPresent()) {
      return port.map(p -> "port " + p);
    }
    List<String> directories =
        List.of(other.layout().dataDirectory(), other.layout().walDirectory());
    return Stream.of(wanted.layout().dataDirectory(), wanted.layout().walDirectory())
        .filter(directories::contains)
        .findFirst();
  }
}
