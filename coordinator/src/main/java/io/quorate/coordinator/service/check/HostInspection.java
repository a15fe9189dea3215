package io.quorate.coordinator.service.check;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.plan.MemberProcess;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.HostOperations.Question;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.ClusterSpec.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** Runs the checks for which the hosts themselves are asked. */
public final class HostInspection {
  /** The limit in {@code systemd/etcd@.service}. */
  private static final String OPEN_FILES = "65536";

  private static final int LOCKS = 64;

  private final HostOperations operations;

  /** While one check has the ports of a cluster open, another check would find them in use. */
  private final List<ReentrantLock> locks =
      Stream.generate(ReentrantLock::new).limit(LOCKS).toList();

  public HostInspection(HostOperations operations) {
    this.operations = operations;
  }

  /**
   * @param added the configurations of the members that do not exist yet
   * @param isComplete false leaves out the checks that only warn, or that concern no new member
   */
  public List<Check> of(
      Situation situation, Map<HostName, MemberConfig> added, boolean isComplete) {
    if (added.isEmpty()) {
      return isComplete ? ask(situation, added, true) : List.of();
    }
    ReentrantLock lock = locks.get(Math.floorMod(situation.wanted().cluster().hashCode(), LOCKS));
    lock.lock();
    try {
      return ask(situation, added, isComplete);
    } finally {
      lock.unlock();
    }
  }

  private List<Check> ask(
      Situation situation, Map<HostName, MemberConfig> added, boolean isComplete) {
    ClusterSpec wanted = situation.wanted();
    List<Member> connected =
        wanted.members().stream().filter(it -> situation.connected(it.host())).toList();
    List<Question> questions = new ArrayList<>(memberQuestions(added));
    if (isComplete) {
      long openFiles =
          Long.parseLong(wanted.layout().unit().getOrDefault("LimitNOFILE", OPEN_FILES));
      Optional<String> directory =
          Optional.of(wanted.layout().walDirectory()).filter(it -> !wanted.isWatched());
      connected.forEach(
          it ->
              questions.add(
                  new Question(it.host(), new Operation.InspectHost(directory, openFiles))));
    }
    List<Check> checks = new ArrayList<>(results(questions));
    // To ask a silent host again would only take time.
    List<Member> answering =
        connected.stream()
            .filter(
                member ->
                    checks.stream()
                        .noneMatch(
                            it ->
                                it.host().equals(member.host().value())
                                    && it.code().equals(Code.Q3003.name())))
            .toList();
    checks.addAll(
        new NetworkChecks(operations)
            .of(
                wanted.cluster(),
                answering.stream().filter(it -> listens(it, situation)).toList(),
                answering.stream().filter(it -> added.containsKey(it.host())).toList(),
                !isComplete));
    return checks.stream().sorted(Comparator.comparing(Check::host)).toList();
  }

  /** A member without a quorum does not answer clients, but its ports are open. */
  private static boolean listens(Member member, Situation situation) {
    return situation
        .placement(member)
        .filter(
            it ->
                it.issued().stream()
                    .allMatch(
                        issued ->
                            issued.document().endpoints().isSamePlace(situation.endpoints(member))))
        .filter(MemberProcess::exists)
        .isPresent();
  }

  /** Only whether each host could run its member. */
  List<Check> ofMembers(Map<HostName, MemberConfig> configs) {
    return results(memberQuestions(configs));
  }

  private static List<Question> memberQuestions(Map<HostName, MemberConfig> configs) {
    return configs.entrySet().stream()
        .map(it -> new Question(it.getKey(), new Operation.CheckHost(List.of(it.getValue()))))
        .toList();
  }

  private List<Check> results(List<Question> questions) {
    List<Check> checks = new ArrayList<>();
    operations
        .ask(questions)
        .forEach(
            (question, answer) -> {
              String host = question.host().value();
              if (answer instanceof OperationOutcome.CheckedHost checked) {
                checked.checks().forEach(check -> checks.add(CheckResults.fromHost(host, check)));
              } else if (answer instanceof OperationOutcome.Failed failed) {
                checks.add(
                    question.task() instanceof Operation.InspectHost
                        ? CheckResults.notChecked(host, "host.system", failed)
                        : CheckResults.failed(
                            host,
                            failed.code() == Code.Q3003 ? "host.answers" : "host.ready",
                            Problem.of(failed.code(), failed.sentence(), failed.remedy())));
              }
            });
    return checks;
  }
}
