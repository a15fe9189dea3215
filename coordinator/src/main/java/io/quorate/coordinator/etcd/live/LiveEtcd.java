package io.quorate.coordinator.etcd.live;

import io.quorate.common.model.MemberName;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.EtcdAdmin;
import io.quorate.coordinator.etcd.EtcdRefusal;
import io.quorate.coordinator.etcd.EtcdResult;
import io.quorate.coordinator.etcd.EtcdResult.Nothing;
import io.quorate.coordinator.etcd.EtcdResult.Ok;
import io.quorate.coordinator.etcd.EtcdResult.Refused;
import io.quorate.coordinator.etcd.HealthHistory;
import io.quorate.coordinator.etcd.rpc.AlarmRequest;
import io.quorate.coordinator.etcd.rpc.AlarmType;
import io.quorate.coordinator.etcd.rpc.DowngradeRequest;
import io.quorate.coordinator.plan.EtcdView;
import io.quorate.coordinator.plan.EtcdView.Endpoint;
import io.quorate.coordinator.plan.EtcdView.MemberList;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes and changes real etcd clusters.
 *
 * <ul>
 *   <li>All requests use connections that stay open for the next request.
 *   <li>A change is sent to one member only. All members are asked for their status first, to
 *       choose this member. It is the leader if possible: the leader always knows the state of the
 *       others, and older followers lose requests that they have to forward. Only a removal goes to
 *       any member except the one to be removed, if there is another.
 * </ul>
 */
public final class LiveEtcd implements EtcdAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(LiveEtcd.class);

  /** For a compaction or a defragmentation. Half of the default {@code progressDeadline}. */
  private static final Duration LONG_WORK = Duration.ofMinutes(5);

  private final Vertx vertx;
  private final Supplier<Optional<String>> objection;
  private final EtcdChannels connections;
  private final MemberPoller poller;
  private final Authentication authentication;
  private final Deadlines deadlines;
  private final HealthHistory healthHistory = new HealthHistory();

  /**
   * @param vertx is not closed by this object
   */
  public LiveEtcd(Vertx vertx, Deadlines deadlines) {
    this(vertx, deadlines, Optional::empty);
  }

  /**
   * @param objection is asked just before a change is sent, and says why this coordinator may not
   *     send it
   */
  public LiveEtcd(Vertx vertx, Deadlines deadlines, Supplier<Optional<String>> objection) {
    this.vertx = vertx;
    this.objection = objection;
    this.connections = new EtcdChannels(vertx, deadlines.change().plus(deadlines.observation()));
    this.poller = new MemberPoller(connections);
    this.authentication = new Authentication(connections);
    this.deadlines = deadlines;
  }

  @Override
  public EtcdView observe(EtcdAccess access, Instant now) {
    Deadline deadline = Deadline.in(deadlines.observation());
    MemberPoller.Said said = poller.everything(access, deadline);
    List<EtcdAnswer> answers = said.answers();
    // Prefer the leader's list, because the leader has applied every change that it has confirmed.
    Optional<MemberList> agreed =
        answers.stream()
            .filter(answer -> answer.agreedList().isPresent())
            .max(
                Comparator.comparing(EtcdAnswer::leads)
                    .thenComparing(answer -> answer.status().getRaftTerm()))
            .flatMap(EtcdAnswer::agreed);
    List<Endpoint> endpoints =
        access.targets().stream().map(target -> endpoint(target, answers, agreed, now)).toList();
    return new EtcdView(
        now,
        agreed,
        healthHistory.stamp(access.cluster(), now, endpoints),
        answers.stream().flatMap(EtcdAnswer::alarms).distinct().toList(),
        answers.stream()
            .filter(answer -> answer.status().hasDowngradeInfo())
            .max(Comparator.comparing(EtcdAnswer::leads))
            .map(answer -> answer.status().getDowngradeInfo())
            .map(info -> new EtcdView.Downgrade(info.getEnabled(), info.getTargetVersion())),
        // A member that does not answer has used up the deadline of the other poller.
        authentication.ask(
            access, answers, said.strangers(), Deadline.in(deadlines.observation())));
  }

  private static Endpoint endpoint(
      EtcdAccess.Target target,
      List<EtcdAnswer> answers,
      Optional<MemberList> agreed,
      Instant now) {
    return answers.stream()
        .filter(answer -> answer.target().equals(target))
        .findFirst()
        .map(
            answer ->
                new Endpoint(
                    target.member(),
                    Optional.of(answer.asStatus(agreed)),
                    answer.agreedList().isPresent(),
                    now))
        .orElseGet(() -> new Endpoint(target.member(), Optional.empty(), false, now));
  }

  @Override
  public EtcdResult<Long> addLearner(EtcdAccess access, String peerUrl) {
    return change(
        access, EtcdAnswer::leads, (member, deadline) -> member.addLearner(peerUrl, deadline));
  }

  @Override
  public EtcdResult<Nothing> promote(EtcdAccess access, long id) {
    return change(
        access,
        EtcdAnswer::leads,
        (member, deadline) -> {
          member.promote(id, deadline);
          return Nothing.NOTHING;
        });
  }

  @Override
  public EtcdResult<Nothing> removeMember(EtcdAccess access, long id) {
    return change(
        access,
        answer -> answer.memberId() != id,
        (member, deadline) -> {
          member.remove(id, deadline);
          return Nothing.NOTHING;
        });
  }

  @Override
  public EtcdResult<Nothing> updatePeerUrl(EtcdAccess access, long id, String peerUrl) {
    return change(
        access,
        EtcdAnswer::leads,
        (member, deadline) -> {
          member.updatePeerUrl(id, peerUrl, deadline);
          return Nothing.NOTHING;
        });
  }

  @Override
  public EtcdResult<Nothing> moveLeader(EtcdAccess access, long toId) {
    Deadline deadline = Deadline.in(deadlines.change());
    return reached(access, EtcdAnswer::leads)
        .filter(EtcdAnswer::leads)
        .map(
            leader ->
                onMember(
                    access,
                    leader.target(),
                    member -> {
                      member.moveLeader(toId, deadline);
                      return Nothing.NOTHING;
                    }))
        .orElseGet(() -> new Refused<>(EtcdRefusal.NO_LEADER, "no leader could be reached"));
  }

  @Override
  public EtcdResult<Nothing> compact(EtcdAccess access, long keptRevisions) {
    List<EtcdAnswer> voters =
        poller.statuses(access, Deadline.in(deadlines.observation())).stream()
            .filter(answer -> !answer.status().getIsLearner())
            .toList();
    if (voters.isEmpty()) {
      return new Refused<>(EtcdRefusal.UNREACHABLE, "no member answered");
    }
    long newest =
        voters.stream().mapToLong(it -> it.status().getHeader().getRevision()).max().orElseThrow();
    long revision = Math.max(1, newest - keptRevisions);
    Deadline deadline = Deadline.in(LONG_WORK);
    return voters.stream()
        .map(
            voter -> longWork(access, voter.target(), member -> member.compact(revision, deadline)))
        .filter(result -> !result.ok())
        .findFirst()
        .orElseGet(() -> new Ok<>(Nothing.NOTHING));
  }

  @Override
  public EtcdResult<Nothing> defragment(EtcdAccess access, MemberName name) {
    return access
        .target(name)
        .map(
            target -> longWork(access, target, member -> member.defragment(Deadline.in(LONG_WORK))))
        .orElseGet(() -> new Refused<>(EtcdRefusal.MEMBER_NOT_FOUND, "no endpoint for " + name));
  }

  private interface Work {
    void run(MemberConnection member) throws CallFailed;
  }

  /** Uses a connection of its own, because the shared ones are closed when they are silent. */
  private EtcdResult<Nothing> longWork(EtcdAccess access, EtcdAccess.Target target, Work work) {
    Optional<String> reason = objection.get();
    if (reason.isPresent()) {
      return new Refused<>(EtcdRefusal.OTHER, reason.get());
    }
    try (MemberConnection member =
        MemberConnection.forBulk(vertx, target.clientUrl(), access.tls(target))) {
      work.run(member);
      return new Ok<>(Nothing.NOTHING);
    } catch (CallFailed e) {
      return e.asResult();
    }
  }

  @Override
  public EtcdResult<Nothing> disarm(EtcdAccess access, EtcdView.Alarm alarm) {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(alarm.memberId())
            .setAlarm(AlarmType.valueOf(alarm.kind()))
            .build();
    return change(
        access,
        EtcdAnswer::leads,
        (member, deadline) -> {
          member.alarm(request, deadline);
          return Nothing.NOTHING;
        });
  }

  @Override
  public EtcdResult<String> validateDowngrade(EtcdAccess access, String minor) {
    return downgrade(access, DowngradeRequest.DowngradeAction.VALIDATE, minor);
  }

  @Override
  public EtcdResult<String> enableDowngrade(EtcdAccess access, String minor) {
    return downgrade(access, DowngradeRequest.DowngradeAction.ENABLE, minor);
  }

  @Override
  public EtcdResult<String> cancelDowngrade(EtcdAccess access) {
    return downgrade(access, DowngradeRequest.DowngradeAction.CANCEL, "");
  }

  private EtcdResult<String> downgrade(
      EtcdAccess access, DowngradeRequest.DowngradeAction action, String minor) {
    DowngradeRequest request =
        DowngradeRequest.newBuilder().setAction(action).setVersion(minor).build();
    return change(
        access,
        EtcdAnswer::leads,
        (member, deadline) -> member.downgrade(request, deadline).getVersion());
  }

  @Override
  public void close() {
    connections.close();
  }

  private interface Request<T> {
    T send(MemberConnection member) throws CallFailed;
  }

  private interface Change<T> {
    T send(MemberConnection member, Deadline deadline) throws CallFailed;
  }

  /** Sends a change to one member. The deadline includes the choice of the member. */
  private <T> EtcdResult<T> change(
      EtcdAccess access, Predicate<EtcdAnswer> preferred, Change<T> change) {
    Deadline deadline = Deadline.in(deadlines.change());
    return reached(access, preferred)
        .map(answer -> onMember(access, answer.target(), member -> change.send(member, deadline)))
        .orElseGet(() -> new Refused<>(EtcdRefusal.UNREACHABLE, "no member answered"));
  }

  private <T> EtcdResult<T> onMember(
      EtcdAccess access, EtcdAccess.Target target, Request<T> request) {
    Optional<String> reason = objection.get();
    if (reason.isPresent()) {
      return new Refused<>(EtcdRefusal.OTHER, reason.get());
    }
    try {
      return new Ok<>(request.send(connections.of(access, target)));
    } catch (CallFailed e) {
      return e.asResult();
    }
  }

  /**
   * Returns the best voter for a request among those that answer: preferred ones first, then the
   * leader, then those that know a leader. Returns empty if no voter answers.
   */
  private Optional<EtcdAnswer> reached(EtcdAccess access, Predicate<EtcdAnswer> preferred) {
    Deadline forStatus = Deadline.in(deadlines.observation());
    return poller.statuses(access, forStatus).stream()
        .filter(answer -> !answer.status().getIsLearner())
        .max(
            Comparator.comparing((EtcdAnswer answer) -> preferred.test(answer))
                .thenComparing(EtcdAnswer::leads)
                .thenComparing(answer -> answer.status().getLeader() != 0));
  }

  /**
   * Vert.x throws if a member of a cluster answers a request after its deadline. The request has
   * failed already, so the late answer is not an error.
   */
  public static void logUnhandled(Throwable failure) {
    boolean isLateAnswer =
        failure instanceof IllegalStateException
            && Stream.of(failure.getStackTrace())
                .limit(3)
                .anyMatch(frame -> frame.getClassName().endsWith(".HttpClientRequestImpl"));
    if (isLateAnswer) {
      LOG.debug("an answer came after its deadline", failure);
    } else {
      LOG.error("unexpected error; please report it", failure);
    }
  }
}
