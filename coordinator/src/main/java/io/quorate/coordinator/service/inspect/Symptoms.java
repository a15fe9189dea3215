package io.quorate.coordinator.service.inspect;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.coordinator.apiv1.ActivityView.LogEntry;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.plan.ClusterView;
import io.quorate.coordinator.plan.Diagnosis;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Quotas;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.spec.ClusterSpec.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Draws conclusions from the {@link Evidence}. Each is a problem whose causes are the facts that
 * support it. Possible causes come before their consequences, so the first remedy is usually the
 * one to try first.
 */
final class Symptoms {
  /** An older line may be about a problem that is solved. */
  private static final Duration STILL_LOGGED = Duration.ofMinutes(1);

  /** The default heartbeat interval. */
  private static final double SLOW_SYNC_SECONDS = 0.1;

  /** Etcd allocates its log in files of 64 MB, one of them in advance. */
  private static final long LEAST_FREE_BYTES = 256L << 20;

  /** What a member logs about others while it runs. */
  private record Complaint(String sign, Code code, String meaning, String remedy) {}

  private static final List<Complaint> COMPLAINTS =
      List.of(
          new Complaint(
              "cluster ID mismatch",
              Code.Q2012,
              "a process with the data of another cluster is connecting to a member",
              "stop that process; if it is a member of this cluster: quorate member replace CLUSTER MEMBER --with HOST"),
          new Complaint(
              "certificate has expired",
              Code.Q2107,
              "a certificate has expired, or a clock is wrong",
              "quorate status CLUSTER shows the members' certificates; a client needs quorate client-cert"),
          new Complaint(
              "certificate is valid for",
              Code.Q2017,
              "a certificate does not cover the address that it is used for",
              "add the address to certificates: {names: […]} in the cluster file, and apply it"),
          new Complaint(
              "does not match any of DNSNames",
              Code.Q2017,
              "a member connects from an address that its certificate does not cover",
              "add the address to certificates: {names: […]} in the cluster file, and apply it"),
          new Complaint(
              "unknown authority",
              Code.Q2033,
              "a certificate is from an authority that a member does not trust",
              "give that client a new one: quorate client-cert CLUSTER --cn NAME --out DIR"));

  private final Evidence evidence;
  private final Situation situation;
  private final List<Problem> found = new ArrayList<>();

  private Symptoms(Evidence evidence) {
    this.evidence = evidence;
    this.situation = evidence.situation();
  }

  static List<Problem> of(Evidence evidence) {
    Symptoms symptoms = new Symptoms(evidence);
    List<Member> members = evidence.situation().wanted().members();
    symptoms.network();
    evidence.disks().forEach(symptoms::space);
    evidence.disks().forEach(symptoms::speed);
    members.forEach(symptoms::clock);
    members.forEach(symptoms::certificates);
    COMPLAINTS.forEach(symptoms::complaint);
    symptoms.alarms();
    members.forEach(
        member ->
            evidence.situation().placement(member).ifPresent(it -> symptoms.unit(member, it)));
    LeaderChanges.of(evidence).ifPresent(symptoms.found::add);
    return symptoms.found;
  }

  private void network() {
    for (Check check : evidence.checksNamed("network.names", "network.peer", "network.client")) {
      if (check.code().equals(Code.Q2034.name()) || check.code().equals(Code.Q2035.name())) {
        List<String> facts =
            Stream.concat(
                    Stream.of("the agent on %s has just tried it".formatted(check.host())),
                    evidence.checksNamed("firewall", "selinux", "apparmor").stream()
                        .map(it -> "%s, %s: %s".formatted(it.host(), it.name(), it.detail())))
                .toList();
        add(Code.valueOf(check.code()), check.detail(), facts, check.remedy());
      }
    }
  }

  private void space(DiskView.Disk disk) {
    DiskView.Device device = disk.device();
    String sentence = "a disk of %s is full, or nearly".formatted(disk.host());
    boolean isFull =
        device.totalBytes() > 0
            && device.freeBytes() < Math.max(LEAST_FREE_BYTES, device.totalBytes() / 50);
    if (isFull && found.stream().noneMatch(it -> it.sentence().equals(sentence))) {
      add(
          Code.Q2014,
          sentence,
          List.of(
              "%d of %d MiB are free under %s"
                  .formatted(device.freeBytes() >> 20, device.totalBytes() >> 20, disk.path())),
          "free space there, but never delete etcd's own files; quorate host describe %s lists old data"
              .formatted(disk.host()));
    }
  }

  private void speed(DiskView.Disk disk) {
    if (disk.latencies().stream()
        .anyMatch(
            it -> it.source().equals(DiskService.MINUTE) && it.p90Seconds() > SLOW_SYNC_SECONDS)) {
      List<String> facts =
          disk.latencies().stream()
              .map(
                  it ->
                      "%s: p50 %d ms, p99 %d ms"
                          .formatted(
                              it.source(),
                              Math.round(it.p50Seconds() * 1000),
                              Math.round(it.p99Seconds() * 1000)))
              .toList();
      add(
          Code.Q2106,
          "the disk under %s on %s is slow; etcd recommends a p99 below 10 ms"
              .formatted(disk.path(), disk.host()),
          facts,
          "move other work away from this disk, or move the member to a faster host");
    }
  }

  private void clock(Member member) {
    Duration offset = evidence.clockOffset(member);
    if (offset.abs().compareTo(LeaderChanges.CLOCK_LIMIT) > 0) {
      List<String> facts =
          new ArrayList<>(
              List.of(
                  "it is %d ms %s the coordinator's"
                      .formatted(
                          offset.abs().toMillis(), offset.isNegative() ? "behind" : "ahead of")));
      evidence.checksNamed("clock.sync").stream()
          .filter(it -> it.host().equals(member.host().value()))
          .forEach(it -> facts.add(it.detail()));
      add(
          Code.Q2109,
          "the clock of %s is wrong".formatted(member.host()),
          facts,
          "on %s: install chrony, or run timedatectl set-ntp true".formatted(member.host()));
    }
  }

  private void certificates(Member member) {
    List<String> expired =
        situation.placement(member).flatMap(ClusterView.Placement::report).stream()
            .flatMap(report -> report.certificates().stream())
            .filter(it -> it.notAfter().isBefore(situation.seen().now()))
            .map(it -> "%s: valid until %s".formatted(it.use(), it.notAfter()))
            .toList();
    if (!expired.isEmpty()) {
      add(
          Code.Q2107,
          "certificates of %s have expired".formatted(member.name()),
          expired,
          "if its agent is not connected, start it, and it renews them; otherwise: quorate certs recover "
              + evidence.cluster());
    }
  }

  private void complaint(Complaint complaint) {
    List<LogEntry> lines =
        situation.wanted().members().stream()
            .flatMap(member -> recentLog(member).stream())
            .filter(entry -> LogParser.ownWords(entry).contains(complaint.sign()))
            .toList();
    if (!lines.isEmpty()) {
      add(
          complaint.code(),
          complaint.meaning(),
          List.of(Evidence.quote(lines)),
          complaint.remedy().replace("CLUSTER", evidence.cluster().value()));
    }
  }

  private List<LogEntry> recentLog(Member member) {
    Instant since = situation.seen().now().plus(evidence.clockOffset(member)).minus(STILL_LOGGED);
    return evidence.logOf(member).stream()
        .filter(entry -> entry.time().filter(since::isBefore).isPresent())
        .toList();
  }

  private void alarms() {
    String remedy = "quorate alarm clear " + evidence.cluster();
    if (situation.hasAlarm(Situation.NOSPACE)) {
      List<String> sizes =
          situation.voterNames().stream()
              .flatMap(
                  member ->
                      situation.database(member).stream()
                          .map(
                              it ->
                                  "%s: %d MiB, of which %d are in use; the quota is %d MiB"
                                      .formatted(
                                          member,
                                          it.bytes() >> 20,
                                          it.inUseBytes() >> 20,
                                          Quotas.of(it, situation.wanted()) >> 20)))
              .toList();
      add(
          Code.Q2103,
          "the database has reached its quota, so etcd refuses writes (alarm NOSPACE)",
          sizes,
          remedy);
    }
    if (situation.hasAlarm(Situation.CORRUPT)) {
      add(
          Code.Q2103,
          "etcd refuses reads and writes, because it has found different data in its members",
          List.of("the alarm CORRUPT is raised"),
          remedy);
    }
  }

  private void unit(Member member, ClusterView.Placement placement) {
    boolean shouldRun =
        placement.issued().stream()
            .allMatch(it -> it.document().conduct().run() == MemberConfig.Run.RUNNING);
    Optional<HostReport.Unit> unit =
        placement
            .report()
            .filter(it -> situation.connected(member.host()))
            .map(HostReport.Member::unit);
    // An alarm alone is not the fault of this member.
    boolean serves =
        situation.healthy(member.name())
            || situation
                .endpoint(member.name())
                .filter(EtcdView.Endpoint::linearizable)
                .isPresent();
    if (shouldRun && !serves) {
      found.add(notServing(member, placement, unit));
    }
    if (shouldRun
        && placement.converged()
        && !placement.runsAsBefore()
        && unit.filter(it -> !it.enabled()).isPresent()) {
      add(
          Code.Q2105,
          "%s would stay down after a reboot without its agent".formatted(member.name()),
          List.of("its service is not enabled"),
          "on %s: systemctl enable etcd@%s".formatted(member.host(), evidence.cluster()));
    }
  }

  private Problem notServing(
      Member member, ClusterView.Placement placement, Optional<HostReport.Unit> unit) {
    // If the process answers, it has got past the reasons for which earlier ones have ended.
    Instant since =
        unit.filter(it -> situation.database(member.name()).isPresent())
            .map(it -> it.running().started())
            .orElse(Instant.MIN);
    List<String> lines =
        Stream.concat(
                unit.stream()
                    .flatMap(
                        it ->
                            LogParser.parse("", String.join("\n", it.failure().lastLines()))
                                .stream()),
                recentLog(member).stream()
                    .filter(entry -> entry.time().filter(since::isBefore).isPresent()))
            .map(LogParser::ownWords)
            .toList();
    Problem problem =
        Diagnosis.inLog(lines, placement, evidence.cluster())
            .orElseGet(() -> unexplained(member, unit));
    List<String> facts =
        new ArrayList<>(
            problem.causes().stream().map(line -> "it logged: " + Evidence.shorten(line)).toList());
    facts.add(
        unit.map(Symptoms::inWords)
            .orElse("the agent of %s is not connected".formatted(member.host())));
    evidence.checksNamed("selinux", "apparmor").stream()
        .filter(it -> it.host().equals(member.host().value()))
        .forEach(it -> facts.add(it.detail()));
    return new Problem(problem.code(), problem.sentence(), facts, "", problem.remedies());
  }

  private Problem unexplained(Member member, Optional<HostReport.Unit> unit) {
    boolean answers = situation.database(member.name()).isPresent();
    return Problem.of(
        Code.Q2101,
        member.name() + (answers ? " answers, but does not reach a quorum" : " does not answer"),
        unit.isPresent()
            ? "quorate logs %s %s".formatted(evidence.cluster(), member.name())
            : "quorate host describe " + member.host());
  }

  private static String inWords(HostReport.Unit unit) {
    return unit.state() == HostReport.UnitState.FAILED
        ? "its service has hit the start limit after %d restarts; the last exit code was %d"
            .formatted(unit.restarts(), unit.failure().exitCode())
        : "its service is %s; restarts: %d"
            .formatted(unit.state().name().toLowerCase(Locale.ROOT), unit.restarts());
  }

  private void add(Code code, String sentence, List<String> facts, String remedy) {
    found.add(new Problem(code, sentence, facts, "", List.of(remedy)));
  }
}
