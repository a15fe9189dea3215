package io.quorate.coordinator.etcd.live;

import io.quorate.common.model.EtcdVersion;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.MemberLists;
import io.quorate.coordinator.etcd.rpc.Member;
import io.quorate.coordinator.etcd.rpc.MemberListResponse;
import io.quorate.coordinator.etcd.rpc.StatusResponse;
import io.quorate.coordinator.plan.EtcdView.Alarm;
import io.quorate.coordinator.plan.EtcdView.Database;
import io.quorate.coordinator.plan.EtcdView.MemberList;
import io.quorate.coordinator.plan.EtcdView.Raft;
import io.quorate.coordinator.plan.EtcdView.Status;
import io.quorate.coordinator.plan.EtcdView.Versions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The answers of one member in one observation, and their conversion to the records of the planner.
 *
 * @param ownList the member list that this member has itself
 * @param agreedList the member list from a linearizable read through this member
 */
record EtcdAnswer(
    EtcdAccess.Target target,
    StatusResponse status,
    Optional<MemberListResponse> ownList,
    Optional<String> clusterVersion,
    Optional<MemberListResponse> agreedList) {
  /** If etcd does not know which member is corrupt, the id is 0, and is left out. */
  private static final Pattern ALARM = Pattern.compile("(?:memberID:(\\d+)\\s+)?alarm:(\\w+)");

  private static final Pattern VERSION = Pattern.compile("v?(\\d+\\.\\d+\\.\\d+)");
  private static final EtcdVersion UNKNOWN_VERSION = new EtcdVersion(0, 0, 0);

  long clusterId() {
    return status.getHeader().getClusterId();
  }

  long memberId() {
    return status.getHeader().getMemberId();
  }

  boolean leads() {
    return memberId() == status.getLeader();
  }

  /**
   * Converts the status. Adds an error if the member belongs to another cluster than the agreed
   * member list: then another etcd runs at this address.
   */
  Status asStatus(Optional<MemberList> agreed) {
    List<String> errors = new ArrayList<>(status.getErrorsList());
    agreed
        .filter(list -> list.clusterId() != clusterId())
        .ifPresent(
            list ->
                errors.add(
                    "answers for the cluster %x, not for %x"
                        .formatted(clusterId(), list.clusterId())));
    Optional<EtcdVersion> server = version(status.getVersion());
    if (server.isEmpty()) {
      errors.add("unknown version '%s'".formatted(status.getVersion()));
    }
    return new Status(
        memberId(),
        new Versions(
            server.orElse(UNKNOWN_VERSION),
            clusterVersion.flatMap(EtcdAnswer::version),
            version(status.getStorageVersion())),
        status.getLeader(),
        status.getIsLearner(),
        new Raft(status.getRaftTerm(), status.getRaftIndex(), status.getRaftAppliedIndex()),
        new Database(status.getDbSize(), status.getDbSizeInUse(), status.getDbSizeQuota()),
        errors,
        ownList.map(list -> MemberLists.digest(members(list))).orElse(""));
  }

  Optional<MemberList> agreed() {
    return agreedList.map(list -> new MemberList(list.getHeader().getClusterId(), members(list)));
  }

  /**
   * Reads the alarms from the errors in the status, where etcd repeats all of them. A request for
   * the alarms would be a proposal to raft each time, which all members write to their disks.
   */
  Stream<Alarm> alarms() {
    return status.getErrorsList().stream().flatMap(EtcdAnswer::alarm);
  }

  private static Stream<Alarm> alarm(String error) {
    Matcher matcher = ALARM.matcher(error);
    return matcher.find()
        ? Stream.of(
            new Alarm(
                Long.parseUnsignedLong(Objects.requireNonNullElse(matcher.group(1), "0")),
                matcher.group(2)))
        : Stream.empty();
  }

  private static Optional<EtcdVersion> version(String text) {
    Matcher matcher = VERSION.matcher(text);
    return matcher.lookingAt()
        ? Optional.of(EtcdVersion.parse(matcher.group(1)))
        : Optional.empty();
  }

  private static List<io.quorate.coordinator.plan.EtcdView.Member> members(
      MemberListResponse list) {
    return list.getMembersList().stream()
        .map(EtcdAnswer::member)
        .sorted(Comparator.comparing(io.quorate.coordinator.plan.EtcdView.Member::id))
        .toList();
  }

  private static io.quorate.coordinator.plan.EtcdView.Member member(Member member) {
    return new io.quorate.coordinator.plan.EtcdView.Member(
        member.getID(),
        member.getName(),
        member.getPeerURLsList(),
        member.getClientURLsList(),
        member.getIsLearner());
  }
}
