package io.quorate.coordinator.service.maintain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.common.model.MemberName;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdMetrics;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.etcd.MemberInspector;
import io.quorate.coordinator.plan.Scenes;
import io.quorate.coordinator.plan.Situation;
import io.quorate.coordinator.spec.ClusterSpec;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataComparisonTest {
  /** Each character is the hash in one answer. A dash is a member that has compacted more. */
  private static DataComparison.Result compare(int members, String answers) {
    Iterator<Integer> next = answers.replace(" ", "").chars().boxed().iterator();
    MemberInspector etcd =
        new MemberInspector() {
          @Override
          public EtcdResult<EtcdMetrics> metrics(EtcdAccess access, MemberName member) {
            throw new AssertionError("a comparison needs no metrics");
          }

          @Override
          public EtcdResult<Long> revision(EtcdAccess access, MemberName member) {
            return new EtcdResult.Ok<>(member.value().equals("etcd-2") ? 90L : 100L);
          }

          @Override
          public EtcdResult<MemberInspector.Hash> hash(
              EtcdAccess access, MemberName member, long revision) {
            int hash = next.next();
            return new EtcdResult.Ok<>(
                new MemberInspector.Hash(revision, hash == '-' ? 20 : 10, hash));
          }
        };
    ClusterSpec spec = Scenes.spec("3.5.30", IntStream.rangeClosed(1, members).toArray());
    return new DataComparison(etcd)
        .compare(
            new EtcdAccess(Scenes.PROD, List.of(), Optional.empty()),
            new Situation(spec, Scenes.running(spec)));
  }

  @ParameterizedTest
  @CsvSource({
    "3, aaa, same at 90",
    "3, a-a aaa, same at 90",
    "3, aba aaa, same at 90",
    "3, aba cdc, etcd-2",
    "5, aaaab aaaab, etcd-5",
    "3, aba aab, nobody",
    "3, abc abc, nobody",
    "2, ab ab, nobody",
    "5, aaabb aaabb, nobody",
    "5, aabbc aabbc, nobody",
    "3, a-a a-a a-a, unknown",
    "3, aba a-a a-a a-a, unknown",
    "1, a, unknown"
  })
  void aMemberIsBlamedOnlyIfAllOthersAgreeTwice(int members, String answers, String expected) {
    String found =
        switch (compare(members, answers)) {
          case DataComparison.Same same -> "same at " + same.revision();
          case DataComparison.Different different ->
              different.wrong().map(MemberName::value).orElse("nobody");
          case DataComparison.NotCompared failure -> "unknown";
        };

    assertEquals(expected, found);
  }
}
