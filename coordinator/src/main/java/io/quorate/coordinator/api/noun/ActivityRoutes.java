package io.quorate.coordinator.api.noun;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.api.route.Answer;
import io.quorate.coordinator.api.route.ApiRequest;
import io.quorate.coordinator.api.route.HttpStatus;
import io.quorate.coordinator.api.route.Refusal;
import io.quorate.coordinator.api.route.Route;
import io.quorate.coordinator.api.route.Sleeper;
import io.quorate.coordinator.apiv1.ActivityView;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.service.ActivityService;
import io.quorate.coordinator.store.Audit;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** The routes for events, members' logs and the audit trail, and for the caller's own identity. */
public final class ActivityRoutes {
  private static final int VERIFYING_AT_ONCE = 2;

  private static final long YEAR_10000 = 253_402_300_800_000L;

  private ActivityRoutes() {}

  public static List<Route> of(
      ActivityService activity, Audit audit, String version, Sleeper pause) {
    EventWaiter followers = new EventWaiter(activity, pause);
    Semaphore verifying = new Semaphore(VERIFYING_AT_ONCE);
    return List.of(
        Route.get("/v1/events")
            .role(Role.VIEWER)
            .summary("Events, oldest first; with wait it answers as soon as there is a new one")
            .query("cluster", "string", "only of this cluster")
            .query("afterId", "integer", "only those after this one")
            .query("limit", "integer", "at most so many, the newest ones; 100 unless told")
            .query("wait", "integer", "seconds to wait for one, up to 30")
            .gives(ActivityView.Events.class)
            .answers(ask -> Answer.of(followers.events(ask))),
        Route.get("/v1/clusters/{cluster}/logs")
            .role(Role.VIEWER)
            .summary("Show the last lines of members' logs")
            .query("member", "string", "only of this member")
            .query("lines", "integer", "so many of each, 100 unless told")
            .query("since", "integer", "only lines since then, in milliseconds since 1970")
            .gives(ActivityView.Logs.class)
            .answers(ask -> logs(activity, ask)),
        Route.get("/v1/audit")
            .role(Role.VIEWER)
            .summary("The audit trail, oldest first")
            .query("afterIndex", "integer", "only entries after this one")
            .query("limit", "integer", "at most so many, 100 unless told")
            .gives(ActivityView.AuditEntries.class)
            .answers(ask -> audited(audit, ask)),
        Route.get("/v1/audit/verdict")
            .role(Role.VIEWER)
            .summary("Whether every entry of the audit trail follows from the one before")
            .gives(ActivityView.AuditVerdict.class)
            .answers(ask -> Answer.of(verdict(audit, verifying))),
        Route.get("/v1/self")
            .role(Role.VIEWER)
            .summary("Who is asking, and what answers")
            .gives(ActivityView.Self.class)
            .answers(
                ask ->
                    Answer.of(
                        new ActivityView.Self(
                            ask.caller().name(), ask.caller().role().text(), version))));
  }

  private static Answer logs(ActivityService activity, ApiRequest ask) {
    Optional<String> member = ask.text("member").map(name -> MemberName.of(name).value());
    return Answer.of(
        activity.logs(
            ask.cluster(),
            member,
            (int) ask.number("lines", 100, 1, 10_000),
            Instant.ofEpochMilli(ask.number("since", 0, 0, YEAR_10000))));
  }

  private static Answer audited(Audit audit, ApiRequest ask) {
    long after = ask.number("afterIndex", -1, -1, Long.MAX_VALUE);
    int limit = (int) ask.number("limit", 100, 1, 1_000);
    if (after < 0) {
      long head = audit.head().map(Audit.Entry::index).orElse(0L);
      after = Math.max(0, head - limit);
    }
    return Answer.of(
        new ActivityView.AuditEntries(
            audit.list(after, limit).stream().map(ActivityRoutes::view).toList()));
  }

  private static ActivityView.AuditEntry view(Audit.Entry entry) {
    return new ActivityView.AuditEntry(
        entry.index(),
        entry.at(),
        entry.who(),
        entry.what(),
        entry.subject(),
        entry.outcome(),
        entry.detail(),
        entry.hash());
  }

  /**
   * Verifies the whole audit trail. This takes long, so only a few requests may do it at the same
   * time.
   */
  private static ActivityView.AuditVerdict verdict(Audit audit, Semaphore verifying) {
    if (!verifying.tryAcquire()) {
      throw new Refusal(
          HttpStatus.BUSY,
          Problem.of(Code.Q1308, "too many requests verify the audit trail at the moment")
              .withState("nothing was changed")
              .withRemedy("try again in a minute: quorate audit verify"));
    }
    try {
      return verdict(audit);
    } finally {
      verifying.release();
    }
  }

  /** Reads the newest entry first, so that the verification includes it. */
  private static ActivityView.AuditVerdict verdict(Audit audit) {
    Optional<Audit.Entry> head = audit.head();
    Optional<Audit.ChainBreak> broken = audit.verify();
    return new ActivityView.AuditVerdict(
        broken.isEmpty(),
        head.map(Audit.Entry::index).orElse(0L),
        head.map(Audit.Entry::hash).orElse(""),
        broken.map(Audit.ChainBreak::index),
        broken.map(Audit.ChainBreak::why).orElse(""));
  }
}
