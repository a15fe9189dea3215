package io.quorate.coordinator.rollout;

import io.quorate.common.model.MemberName;
import io.quorate.coordinator.plan.Intent;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.plan.Step;
import java.util.Comparator;
import java.util.Locale;

/**
 * Texts about steps for plans, events and the records of a rollout. What a step does is in {@link
 * Step#describe}.
 */
public final class StepTexts {
  private StepTexts() {}

  /** The member that the step changes, or several with commas; empty if it is the whole cluster. */
  public static String subject(Step step) {
    return switch (step) {
      case Step.Configure configure -> String.join(",", configure.members());
      case Step.Forget forget -> forget.member().member().value();
      case Step.AddLearner add -> add.member().value();
      case Step.Promote promote -> promote.member().value();
      case Step.RemoveMember remove -> remove.member().value();
      case Step.UpdatePeerUrl update -> update.member().value();
      case Step.MoveLeader move -> move.to().value();
      case Step.SaveSnapshot save -> save.from().value();
      case Step.ExportData export -> export.member().value();
      case Step.Defragment defragment -> defragment.member().value();
      case Step.OnDatabase work -> "";
      case Step.Downgrade downgrade -> "";
      case Step.Note note -> "";
    };
  }

  /** The result of a step that has worked, with numbers from the latest observation. */
  static String result(Step step, ClusterWorker.Latest latest) {
    return switch (step) {
      case Step.Configure configure ->
          switch (configure.purpose()) {
            case PREPARE -> "prepared";
            case FORM -> "started together";
            case STAGE -> "release fetched, verified, unpacked";
            case ADJUST -> "changed without a restart";
            case RESTART -> "restarted" + lag(configure, latest);
            case START -> "started" + lag(configure, latest);
            case JOIN -> "started as a learner";
            case STOP -> "stopped";
            case RETIRE -> "stopped for good, data set aside";
            case RESTORE -> "snapshot restored";
            case SALVAGE -> "stopped, data copied, copy tested";
            case FORCE -> "started as a one-member cluster";
          };
      case Step.Forget forget -> "configuration deleted on " + forget.host();
      case Step.AddLearner add -> "added as a learner";
      case Step.Promote promote -> "promoted to a voter";
      case Step.RemoveMember remove -> "removed from the cluster";
      case Step.UpdatePeerUrl update -> "peer URL changed to " + update.peerUrl();
      case Step.MoveLeader move -> "leader now, in place of " + move.from();
      case Step.SaveSnapshot save -> newestSnapshot(latest);
      case Step.ExportData export -> "data copied from " + export.host();
      case Step.Compact compact -> "history compacted";
      case Step.Defragment(MemberName member) ->
          new Situation(latest.cluster().spec(), latest.view())
              .database(member)
              .map(database -> "defragmented to " + size(database.bytes()))
              .orElse("defragmented");
      case Step.ClearAlarm(String kind) -> "alarm %s cleared".formatted(kind);
      case Step.Downgrade downgrade -> "";
      case Step.Note note -> "";
    };
  }

  private static String lag(Step.Configure configure, ClusterWorker.Latest latest) {
    Situation situation = new Situation(latest.cluster().spec(), latest.view());
    return configure.configs().size() != 1
        ? ""
        : situation
            .lag(configure.configs().firstEntry().getValue().id().member())
            .map(lag -> ", in sync (lag %d)".formatted(lag))
            .orElse("");
  }

  private static String newestSnapshot(ClusterWorker.Latest latest) {
    return latest.view().intent().snapshots().stream()
        .max(Comparator.comparing(Intent.SnapshotInfo::at))
        .map(
            s ->
                "snapshot of %s%s"
                    .formatted(size(s.sizeBytes()), s.verified() ? ", hash verified" : ""))
        .orElse("");
  }

  private static String size(long bytes) {
    double kib = bytes / 1024.0;
    if (kib < 1024) {
      return String.format(Locale.ROOT, "%.0f KiB", kib);
    }
    return kib < 1024 * 1024
        ? String.format(Locale.ROOT, "%.1f MiB", kib / 1024)
        : String.format(Locale.ROOT, "%.1f GiB", kib / 1024 / 1024);
  }

  /**
   * A few words for the line in which {@code quorate plan} lists the order of all steps. A member's
   * name alone means that the member restarts.
   */
  public static String label(Step step) {
    String subject = subject(step);
    return switch (step) {
      case Step.Configure configure ->
          switch (configure.purpose()) {
            case PREPARE -> "prepare " + subject;
            case FORM -> "start " + subject;
            case STAGE -> "stage release";
            case ADJUST -> "adjust " + subject;
            case RESTART, START -> subject;
            case JOIN -> "start " + subject;
            case STOP -> "stop " + subject;
            case RETIRE -> "retire " + subject;
            case RESTORE -> "restore";
            case SALVAGE -> "copy " + subject;
            case FORCE -> "force " + subject;
          };
      case Step.Forget forget -> "forget " + subject;
      case Step.AddLearner add -> "+" + subject;
      case Step.Promote promote -> "promote " + subject;
      case Step.RemoveMember remove -> "-" + subject;
      case Step.UpdatePeerUrl update -> "change address of " + subject;
      case Step.MoveLeader move -> "leader to " + subject;
      case Step.SaveSnapshot save -> "snapshot";
      case Step.ExportData export -> "copy " + subject;
      case Step.OnDatabase work -> work.describe();
      case Step.Downgrade downgrade ->
          downgrade.action() == Step.DowngradeAction.ENABLE
              ? "enable downgrade"
              : "cancel downgrade";
      case Step.Note note -> note.decided().describe();
    };
  }
}
