package io.quorate.coordinator.cli.export;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.ClusterSpec.Member;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the configurations of other programs for one cluster. */
record Exports(ClusterSpec spec) {
  /**
   * @param certificates the directory with the files of {@code quorate client-cert}
   */
  String kubeadm(String certificates) {
    return """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        etcd:
          external:
            endpoints:
        %s    caFile: %2$s/ca.crt
            certFile: %2$s/client.crt
            keyFile: %2$s/client.key
        """
        .formatted(lines(member -> "      - https://" + endpoint(member)), certificates);
  }

  String haproxy(String bind, String certificates) {
    return """
        # Clients speak TLS with the members themselves. So the name or address of this load balancer must be in
        # certificates: {names: [...]} of the cluster file.
        listen etcd-%s
          bind %s
          mode tcp
          balance roundrobin
          timeout connect 2s
          timeout check 3s
          # A watch can be silent for a long time.
          timeout client 24h
          timeout server 24h
          option tcpka
          # A full database still serves reads and deletions.
          option httpchk GET /health?exclude=NOSPACE
          # Three failures take longer than an election.
          default-server check inter 1s fall 3 rise 1 check-ssl verify required ca-file %3$s/ca.crt crt %3$s/client.pem
        %4$s"""
        .formatted(
            spec.cluster(),
            bind,
            certificates,
            lines(member -> "  server %s %s".formatted(member.name(), endpoint(member))));
  }

  String hosts() {
    return "# etcd cluster %s\n".formatted(spec.cluster())
        + lines(
            member ->
                isIpAddress(member.address())
                    ? member.address()
                        + " "
                        + Stream.of(member.host().value(), member.name().value())
                            .distinct()
                            .collect(Collectors.joining(" "))
                    : "# %s has the name %s".formatted(member.name(), member.address()));
  }

  /**
   * Clients check the name in the record. With --insecure-discovery=false they check the domain.
   */
  String dns(String domain) {
    List<String> missing =
        Stream.concat(
                Stream.of(domain),
                spec.members().stream()
                    .filter(member -> isIpAddress(member.address()))
                    .map(member -> target(member, domain)))
            .filter(name -> !spec.certificates().names().contains(name))
            .toList();
    if (!missing.isEmpty() && !spec.isWatched()) {
      throw Problem.of(
              Code.Q1005,
              "clients would reject the members, because their certificates do not have the names in these records")
          .withRemedy(
              "add these to certificates: {names: […]} in the cluster file, and apply it: "
                  + String.join(", ", missing))
          .asException();
    }
    return lines(
        member -> {
          String service =
              "_etcd-client-ssl._tcp.%s. 300 IN SRV 0 0 %d %s."
                  .formatted(domain, member.clientPort(), target(member, domain));
          return isIpAddress(member.address())
              ? "%s\n%s. 300 IN %s %s"
                  .formatted(
                      service,
                      target(member, domain),
                      member.address().contains(":") ? "AAAA" : "A",
                      member.address())
              : service;
        });
  }

  private static String target(Member member, String domain) {
    return isIpAddress(member.address()) ? member.host() + "." + domain : member.address();
  }

  /** The labels are those of {@code /sd/prometheus}. */
  String prometheus(String certificates) {
    return """
        scrape_configs:
          - job_name: etcd-%s
            scheme: https
            tls_config:
              ca_file: %2$s/ca.crt
              cert_file: %2$s/client.crt
              key_file: %2$s/client.key
            static_configs:
        %3$s"""
        .formatted(
            spec.cluster(),
            certificates,
            lines(
                member ->
                    "      - {targets: ['%s'], labels: {etcd_cluster: '%s', etcd_member: '%s', host: '%s'}}"
                        .formatted(
                            endpoint(member), spec.cluster(), member.name(), member.host())));
  }

  static boolean isIpAddress(String address) {
    return address.contains(":") || address.matches("[0-9.]+");
  }

  private static String endpoint(Member member) {
    return (member.address().contains(":") ? "[" + member.address() + "]" : member.address())
        + ":"
        + member.clientPort();
  }

  private String lines(Function<Member, String> line) {
    return spec.members().stream()
        .map(member -> line.apply(member) + "\n")
        .collect(Collectors.joining());
  }
}
