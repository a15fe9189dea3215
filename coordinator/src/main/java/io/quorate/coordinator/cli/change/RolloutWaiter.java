package io.quorate.coordinator.cli.change;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.apiv1.Changed;
import io.quorate.coordinator.apiv1.ErrorView;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.RolloutView;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.ReportedError;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.HumanFormat;
import io.quorate.coordinator.cli.screen.RolloutScreen;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Waits for a rollout and shows its progress.
 *
 * <ol>
 *   <li>It asks the coordinator five times a second, and shows what has changed.
 *   <li>If the rollout is done, the exit code is 0. If it has failed, or was paused or aborted, the
 *       exit code is 1, and the command prints the reasons and what to do.
 *   <li>If the time of {@code --timeout} is over, the exit code is 8. After Ctrl-C it is 130. The
 *       rollout continues in both cases.
 *   <li>If the coordinator does not answer, for example during its own upgrade, it tries again for
 *       a minute.
 * </ol>
 */
public final class RolloutWaiter {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration ABSENCE = Duration.ofSeconds(60);

  private final Session session;
  private final WaitOptions options;

  public RolloutWaiter(Session session, WaitOptions options) {
    this.session = session;
    this.options = options;
  }

  /**
   * Waits for the rollout that a change has started, if there is one, and returns the exit code of
   * the command.
   */
  public int settle(Changed changed) {
    if (changed.rollout().isEmpty()) {
      session
          .output()
          .one(
              changed,
              changed.cluster(),
              paper ->
                  paper.line(
                      changed.changed()
                          ? "%s: revision %d".formatted(changed.cluster(), changed.revision())
                          : "Nothing to do: cluster %s is as asked (revision %d)."
                              .formatted(changed.cluster(), changed.revision())));
      return ExitCode.DONE.number();
    }
    long rollout = changed.rollout().get();
    if (!options.waits()) {
      session
          .output()
          .one(
              changed,
              changed.cluster(),
              paper ->
                  paper.line(
                      "rollout %d of %s has begun    see: quorate rollout status %s --watch"
                          .formatted(rollout, changed.cluster(), changed.cluster())));
      return ExitCode.DONE.number();
    }
    return await(changed.cluster(), rollout);
  }

  /**
   * Waits until the rollout is done, prints how it went, and returns the exit code. Throws {@link
   * ReportedError} if the rollout has failed, or was paused or aborted.
   */
  public int await(String cluster, long rollout) {
    RolloutView view = awaitDone(cluster, rollout);
    session.output().one(view, Long.toString(view.id()), paper -> paper.line(recap(view)));
    return ExitCode.DONE.number();
  }

  /** The same, but prints only the progress. */
  public RolloutView awaitDone(String cluster, long rollout) {
    Instant started = session.clock().instant();
    CtrlCNotice detach = CtrlCNotice.armed(session, cluster, rollout);
    try {
      RolloutView view = watch(cluster, rollout, started, Progress.of(session));
      if (view.state() != RolloutView.State.DONE) {
        throw new ReportedError(failure(view));
      }
      return view;
    } finally {
      detach.disarm();
    }
  }

  private RolloutView watch(String cluster, long rollout, Instant started, Progress progress) {
    String path = "/v1/clusters/" + Api.encoded(cluster) + "/rollouts/" + rollout;
    Optional<Instant> away = Optional.empty();
    while (true) {
      try {
        RolloutView view = session.api().get(path, RolloutView.class);
        away = Optional.empty();
        progress.show(view);
        if (view.state().hasStopped()) {
          return view;
        }
      } catch (QuorateException | ReportedError e) {
        Instant now = session.clock().instant();
        away = away.isPresent() ? away : Optional.of(now);
        if (!isAbsence(e) || Duration.between(away.get(), now).compareTo(ABSENCE) > 0) {
          throw e;
        }
        progress.absent();
      }
      outOfTime(cluster, rollout, started);
      pause();
    }
  }

  private static boolean isAbsence(RuntimeException failure) {
    return (failure instanceof QuorateException own && own.problem().code() == Code.Q1401)
        || (failure instanceof ReportedError reported
            && reported.error().code().equals(Code.Q1325.name()));
  }

  private void outOfTime(String cluster, long rollout, Instant started) {
    Optional<Duration> timeout = options.timeout();
    Duration waited = Duration.between(started, session.clock().instant());
    if (timeout.isPresent() && waited.compareTo(timeout.get()) >= 0) {
      throw Problem.of(
              Code.Q1403,
              "rollout %d of %s was not over after %s"
                  .formatted(rollout, cluster, HumanFormat.exact(timeout.get())))
          .withState("the rollout continues")
          .withRemedy("quorate rollout status %s --watch".formatted(cluster))
          .withRemedy("quorate rollout pause %s".formatted(cluster))
          .asException();
    }
  }

  private static String recap(RolloutView view) {
    String took =
        view.ended()
            .map(end -> " in " + HumanFormat.exact(Duration.between(view.started(), end)))
            .orElse("");
    return "%s: rollout %d done, revision %d applied: %s%s"
        .formatted(
            view.cluster(),
            view.id(),
            view.toRevision(),
            HumanFormat.count(view.progress().done(), "step", "steps"),
            took);
  }

  private static ErrorView failure(RolloutView view) {
    Optional<Finding> first = view.holds().stream().findFirst();
    String code =
        first
            .map(Finding::code)
            .orElse(
                switch (view.state()) {
                  case PAUSED -> Code.Q3006.name();
                  case ABORTED -> Code.Q3018.name();
                  case RUNNING, WAITING, FAILED, DONE -> Code.Q3304.name();
                });
    String sentence =
        first
            .map(Finding::sentence)
            .or(() -> lastFailure(view))
            .orElse("the rollout " + RolloutScreen.stateInWords(view));
    List<String> causes = view.holds().stream().skip(1).map(Finding::sentence).toList();
    List<String> remedies = new ArrayList<>(first.map(Finding::remedies).orElse(List.of()));
    remedies.add("quorate rollout status " + view.cluster());
    if (view.ended().isEmpty()) {
      remedies.add("quorate rollout resume " + view.cluster());
    }
    if (RolloutScreen.failedBeforeFirstStep(view)) {
      remedies.add("or apply another file instead: quorate apply -f FILE");
    }
    return new ErrorView(code, sentence, causes, RolloutScreen.standing(view), remedies);
  }

  /**
   * Returns the text of the step that failed last. When a rollout is over, it has no holds any more
   * that could tell the reason.
   */
  private static Optional<String> lastFailure(RolloutView view) {
    return view.steps().reversed().stream()
        .filter(s -> s.state() == RolloutView.StepState.FAILED)
        .map(RolloutView.Step::text)
        .findFirst();
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("nobody interrupts the command line's own thread", e);
    }
  }
}
