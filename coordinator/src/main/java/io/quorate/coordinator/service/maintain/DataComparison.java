package io.quorate.coordinator.service.maintain;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.etcd.MemberInspector;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.Situation;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds out whether all voters have the same data.
 *
 * <ol>
 *   <li>All voters but an isolated one must answer, and run the same version, because versions
 *       differ in their hashes.
 *   <li>Each voter hashes its keys up to the newest revision that all of them have applied. The
 *       hashes count only if all voters have compacted the same revision.
 *   <li>If they differ, the comparison is repeated, and must have the same result.
 *   <li>A member is the wrong one only if all others agree, and there are at least two of them.
 * </ol>
 */
public final class DataComparison {
  private static final int ATTEMPTS = 3;

  private final MemberInspector etcd;

  public DataComparison(MemberInspector etcd) {
    this.etcd = etcd;
  }

  public sealed interface Result {}

  public record Same(long revision) implements Result {}

  /**
   * @param wrong empty if no single member is to blame
   */
  public record Different(Optional<MemberName> wrong, String evidence) implements Result {
    public Problem problem(ClusterName cluster) {
      return wrong
          .map(
              member ->
                  Problem.of(
                      Code.Q2111,
                      "the data of %s differs from that of the other members".formatted(member),
                      "quorate member isolate " + cluster))
          .orElseGet(
              () ->
                  Problem.of(
                      Code.Q2111,
                      "the data of the members differs, and it is not known which is right",
                      "quorate explain Q2111"))
          .withCause(evidence);
    }
  }

  public record NotCompared(String why) implements Result {
    public Problem problem() {
      return Problem.of(
          Code.Q2112, "the data of the members was not compared: " + why, "quorate explain Q2112");
    }
  }

  public Result compare(EtcdAccess access, Situation situation) {
    List<MemberName> voters =
        situation.voterNames().stream().filter(member -> !situation.isIsolated(member)).toList();
    List<EtcdVersion> versions =
        voters.stream()
            .flatMap(
                member -> situation.endpoint(member).flatMap(EtcdView.Endpoint::status).stream())
            .map(status -> status.versions().server())
            .toList();
    if (voters.isEmpty() || versions.size() < voters.size()) {
      return new NotCompared("not all voters answer");
    }
    if (voters.size() == 1 || Set.copyOf(versions).size() > 1) {
      return new NotCompared(
          voters.size() == 1 ? "there is only one voter" : "they run different versions");
    }
    boolean isFrozen = situation.hasAlarm(Situation.CORRUPT);
    Result first = compare(access, voters, isFrozen);
    if (!(first instanceof Different suspicion)) {
      return first;
    }
    Result second = compare(access, voters, isFrozen);
    return second instanceof Different again && !again.wrong().equals(suspicion.wrong())
        ? new Different(Optional.empty(), suspicion.evidence() + "; " + again.evidence())
        : second;
  }

  /**
   * @param isFrozen true if etcd refuses all writes. Then all voters must have the same newest
   *     revision
   */
  private Result compare(EtcdAccess access, List<MemberName> voters, boolean isFrozen) {
    String why = "";
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      try {
        // Etcd may refuse the revision that it has compacted. In an idle cluster, that is the
        // newest one.
        long revision =
            isFrozen || attempt == ATTEMPTS
                ? 0
                : Collections.min(askAll(voters, it -> etcd.revision(access, it)).values());
        Map<MemberName, MemberInspector.Hash> hashes =
            askAll(voters, it -> etcd.hash(access, it, revision));
        if (hashes.values().stream()
                .map(it -> List.of(it.revision(), it.compacted()))
                .distinct()
                .count()
            == 1) {
          return judge(hashes);
        }
        why =
            "they have not compacted or applied the same revision: "
                + hashes.entrySet().stream()
                    .map(
                        it ->
                            "%s has %d to %d"
                                .formatted(
                                    it.getKey(),
                                    it.getValue().compacted(),
                                    it.getValue().revision()))
                    .collect(Collectors.joining(", "));
      } catch (IOException e) {
        why = String.valueOf(e.getMessage());
      }
    }
    return new NotCompared(why);
  }

  private static Result judge(Map<MemberName, MemberInspector.Hash> hashes) {
    List<MemberInspector.Hash> all = List.copyOf(hashes.values());
    long revision = all.getFirst().revision();
    int different = Set.copyOf(all).size();
    if (different == 1) {
      return new Same(revision);
    }
    Optional<MemberName> wrong =
        hashes.entrySet().stream()
            .filter(
                it ->
                    different == 2
                        && all.size() > 2
                        && Collections.frequency(all, it.getValue()) == 1)
            .map(Map.Entry::getKey)
            .findFirst();
    String listed =
        hashes.entrySet().stream()
            .map(it -> "%s has %08x".formatted(it.getKey(), it.getValue().value()))
            .collect(Collectors.joining(", "));
    return new Different(wrong, "hashes at revision %d: %s".formatted(revision, listed));
  }

  /** One member after the other, so that only one disk is busy at a time. */
  private static <T> Map<MemberName, T> askAll(
      List<MemberName> members, Function<MemberName, EtcdResult<T>> question) throws IOException {
    Map<MemberName, T> answers = new TreeMap<>();
    for (MemberName member : members) {
      switch (question.apply(member)) {
        case EtcdResult.Ok<T> ok -> answers.put(member, ok.value());
        case EtcdResult.Refused<T> refused -> throw new IOException(member + ": " + refused.text());
        case EtcdResult.Unknown<T> unknown -> throw new IOException(member + ": " + unknown.text());
      }
    }
    return answers;
  }
}
