package io.quorate.coordinator.service.view;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.backup.BackupSchedule;
import io.quorate.coordinator.backup.Backups;
import io.quorate.coordinator.backup.SnapshotAttempts;
import io.quorate.coordinator.plan.ClusterView.HostView;
import io.quorate.coordinator.plan.ClusterView.Placement;
import io.quorate.coordinator.plan.Decision;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Quotas;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.gate.DiskGate;
import io.quorate.coordinator.plan.gate.LoginGate;
import io.quorate.coordinator.service.AuthorityReplacement;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What is to be looked at in a cluster, each with a code and a remedy. */
final class ClusterFindings {
  private static final Duration CERTIFICATE_SOON = Duration.ofDays(30);

  /**
   * Quorate renews its certificates when a third of their validity is left. If they are valid for
   * 90 days, these are 30 days. So a warning after that means that the renewal does not work.
   */
  private static final Duration LATE_RENEWAL = Duration.ofDays(27);

  /** The owner must give new certificates to all clients before. */
  private static final Duration AUTHORITY_SOON = Duration.ofDays(90);

  private static final long CLOCK_OFFSET_MILLIS = 5_000;

  private final Cluster cluster;
  private final Situation situation;
  private final Decision decision;
  private final SnapshotAttempts attempts;
  private final Optional<Instant> firstAuthorityEnd;
  private final List<Finding> all = new ArrayList<>();

  /**
   * @param firstAuthorityEnd when the first authority of Quorate ends; empty if the cluster uses
   *     none
   */
  ClusterFindings(
      Cluster cluster,
      Situation situation,
      Decision decision,
      SnapshotAttempts attempts,
      Optional<Instant> firstAuthorityEnd) {
    this.cluster = cluster;
    this.situation = situation;
    this.decision = decision;
    this.attempts = attempts;
    this.firstAuthorityEnd = firstAuthorityEnd;
  }

  List<Finding> all() {
    decision.reasons().forEach(this::add);
    cluster.spec().members().forEach(this::member);
    situation.seen().hosts().values().forEach(this::host);
    LoginGate.loginRefused(situation.seen().etcd()).ifPresent(this::add);
    alarms();
    backup();
    formerUnits();
    authorities();
    return all;
  }

  private void member(ClusterSpec.Member member) {
    String name = member.name().value();
    Optional<Placement> home = situation.placement(member);
    // Without the agent, nothing is known about a member that runs as before Quorate. The finding
    // about the host says so.
    boolean isKnown =
        home.filter(Placement::runsAsBefore).isEmpty()
            || (situation.connected(member.host()) && home.flatMap(Placement::report).isPresent());
    if (isKnown && situation.formed() && !situation.healthy(member.name()) && home.isPresent()) {
      boolean silent =
          situation.endpoint(member.name()).flatMap(EtcdView.Endpoint::status).isEmpty();
      add(
          Code.Q2101,
          name + (silent ? " does not answer" : " answers but does not serve"),
          name,
          "quorate logs %s %s".formatted(cluster.name(), name));
    }
    home.flatMap(Placement::report).ifPresent(r -> reported(r, name));
    home.filter(placement -> placement.issued().isPresent()).ifPresent(this::certificates);
    situation
        .endpoint(member.name())
        .flatMap(EtcdView.Endpoint::status)
        .map(EtcdView.Status::database)
        .filter(d -> Quotas.isNearlyFull(d, cluster.spec()))
        .ifPresent(
            d ->
                add(
                    Code.Q2104,
                    "the database of %s has %d of %d bytes of its quota"
                        .formatted(name, d.bytes(), Quotas.of(d, cluster.spec())),
                    name,
                    "quorate explain Q2104"));
  }

  private void reported(HostReport.Member report, String name) {
    String own = Long.toHexString(cluster.intent().foundation().clusterId());
    String found = report.data().clusterId();
    if (situation.formed() && !found.isEmpty() && !found.equals(own)) {
      add(
          Code.Q2012,
          "the data of %s is of the cluster with the id %s, not of %s".formatted(name, found, own),
          name,
          "quorate member replace %s %s --with HOST".formatted(cluster.name(), name));
    }
    for (HostReport.Trouble trouble : report.problems()) {
      add(trouble.code(), trouble.sentence(), name, trouble.remedy());
    }
    for (HostReport.DriftFound drift : report.drifts()) {
      add(
          Code.Q2105,
          "%s of %s: %s%s"
              .formatted(drift.what(), name, drift.found(), drift.repaired() ? "; put right" : ""),
          name,
          "");
    }
    if (cluster.spec().isWatched()) {
      foreignCertificates(report, name);
    }
  }

  private void certificates(Placement placement) {
    String name = placement.member().value();
    boolean kept = placement.keepsCertificates();
    Duration late =
        Situation.issuedConfig(placement).certificates().validity().dividedBy(10).multipliedBy(3);
    Duration before =
        kept ? CERTIFICATE_SOON : late.compareTo(LATE_RENEWAL) > 0 ? LATE_RENEWAL : late;
    Instant soon = situation.seen().now().plus(before);
    placement.report().map(HostReport.Member::certificates).orElse(List.of()).stream()
        .filter(c -> c.notAfter().isBefore(soon))
        .findFirst()
        .ifPresent(
            c ->
                add(
                    Code.Q2107,
                    "the %s certificate of %s expires at %s".formatted(c.use(), name, c.notAfter()),
                    name,
                    kept
                        ? "on %s, replace the files from before Quorate; the agent copies them"
                            .formatted(placement.host())
                        : "quorate certs rotate %s --member %s".formatted(cluster.name(), name)));
  }

  /** Quorate does not renew these certificates, so their owner needs more time. */
  private void foreignCertificates(HostReport.Member report, String name) {
    Instant now = situation.seen().now();
    report.certificates().stream()
        .filter(certificate -> certificate.notAfter().isBefore(now.plus(CERTIFICATE_SOON)))
        .forEach(
            certificate ->
                add(
                    Code.Q2107,
                    "the %s of %s %s at %s"
                        .formatted(
                            certificate.use(),
                            name,
                            certificate.notAfter().isBefore(now) ? "expired" : "expires",
                            certificate.notAfter()),
                    name,
                    certificate.notAfter().isBefore(now)
                        ? "if %1$s does not serve any more: quorate certs recover %1$s"
                            .formatted(cluster.name())
                        : certificate.use().contains("ca-file")
                            ? "replace this file on the host, and then restart etcd"
                            : "replace this file on the host; etcd reads it again by itself"));
  }

  private void host(HostView host) {
    String name = host.name().value();
    if (!host.connected()) {
      add(
          Code.Q2102,
          host.lastSeen().equals(Instant.EPOCH)
              ? "the agent of %s has not been seen since this coordinator started".formatted(name)
              : "the agent of %s is not connected; last seen %s".formatted(name, host.lastSeen()),
          name,
          "quorate host describe " + name);
    }
    if (Math.abs(host.clockOffsetMillis()) > CLOCK_OFFSET_MILLIS) {
      add(
          Code.Q2109,
          "the clock of %s is %.1f s off".formatted(name, host.clockOffsetMillis() / 1000.0),
          name,
          "synchronise it, for example with chrony");
    }
    // If a rollout waits for the disk, its reason already says the same.
    boolean isKnown = decision.reasons().stream().anyMatch(r -> r.code() == Code.Q3012);
    // The last report of a host that is away says nothing about its disk today.
    if (host.connected() && !isKnown) {
      DiskGate.slowDisk(host, cluster.spec())
          .ifPresent(sentence -> add(Code.Q2106, sentence, name, "quorate explain Q2106"));
    }
  }

  private void formerUnits() {
    List<MemberName> asBefore = situation.runningAsBefore();
    if (!cluster.spec().isWatched() && !asBefore.isEmpty()) {
      add(
          Code.Q3029,
          "until their next restart, these members run in the units that they had before Quorate: "
              + asBefore.stream().map(MemberName::value).collect(Collectors.joining(", ")),
          "",
          "quorate restart " + cluster.name());
    }
  }

  private void authorities() {
    Instant now = situation.seen().now();
    firstAuthorityEnd
        .filter(end -> end.isBefore(now.plus(AUTHORITY_SOON)))
        .ifPresent(
            end -> {
              boolean hasExpired = end.isBefore(now);
              add(
                  Code.Q2107,
                  "a certificate authority of %s %s at %s"
                      .formatted(cluster.name(), hasExpired ? "expired" : "expires", end),
                  "",
                  "quorate certs %s %s"
                      .formatted(hasExpired ? "recover" : "rotate-authority", cluster.name()));
            });
    TrustedAuthorities authorities = situation.authorities();
    if (AuthorityReplacement.isUnderWay(authorities.peers())
        || AuthorityReplacement.isUnderWay(authorities.clients())) {
      add(
          Code.Q3030,
          "%s still trusts its old certificate authority".formatted(cluster.name()),
          "",
          "give all clients new certificates, and then: quorate certs rotate-authority %s --finish"
              .formatted(cluster.name()));
    }
  }

  private void alarms() {
    for (EtcdView.Alarm alarm : situation.seen().etcd().alarms()) {
      add(
          Code.Q2103,
          "alarm %s of member %s".formatted(alarm.kind(), Long.toHexString(alarm.memberId())),
          "",
          "quorate alarm clear " + cluster.name());
    }
  }

  private void backup() {
    Optional<Duration> every = cluster.spec().backup().every();
    if (every.isEmpty() || !situation.formed()) {
      return;
    }
    Instant now = situation.seen().now();
    BackupSchedule schedule = Backups.schedule(cluster, every.get(), attempts, now);
    attempts
        .failed(now)
        .ifPresent(
            failed ->
                add(
                    Code.Q2108,
                    "the last snapshot failed, on %s: %s"
                        .formatted(failed.host(), SnapshotAttempts.reason(failed)),
                    "",
                    "quorate snapshot save " + cluster.name()));
    if (schedule.overdue(now)) {
      add(
          Code.Q2108,
          "%s; one is wanted every %d min"
              .formatted(
                  schedule
                      .last()
                      .map(l -> "the last good snapshot is of " + l)
                      .orElse("there is no good snapshot yet"),
                  every.get().toMinutes()),
          "",
          "quorate snapshot save " + cluster.name());
    }
  }

  private void add(Problem problem) {
    add(problem.code(), problem.sentence(), "", problem.remedy());
  }

  private void add(Code code, String sentence, String subject, String remedy) {
    Finding finding = Finding.of(code, sentence, subject, remedy);
    if (!all.contains(finding)) {
      all.add(finding);
    }
  }
}
