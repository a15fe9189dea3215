package io.quorate.coordinator.etcd;

import io.quorate.common.model.MemberName;
import io.quorate.coordinator.etcd.EtcdResult.Nothing;
import io.quorate.coordinator.plan.EtcdView;
import java.time.Instant;

/**
 * Observes and changes etcd clusters. All methods block, so they must be called on a virtual
 * thread, never on an event loop. Each call ends by its own deadline, and none throws because a
 * member does not answer.
 */
public interface EtcdAdmin extends AutoCloseable {
  /**
   * Asks all members at the same time. If a member does not answer something in time, only that
   * answer is missing.
   *
   * <p>{@code since} of an endpoint is the time when this object first found it in its present
   * state, without another state in between. The state is "healthy" with a certain leader, or
   * "unhealthy".
   */
  EtcdView observe(EtcdAccess access, Instant now);

  /** Returns the id of the new member. */
  EtcdResult<Long> addLearner(EtcdAccess access, String peerUrl);

  EtcdResult<Nothing> promote(EtcdAccess access, long id);

  /**
   * Sends the request to another member than the one that is to be removed, if there is another.
   */
  EtcdResult<Nothing> removeMember(EtcdAccess access, long id);

  /**
   * Must not be called for a learner: before 3.5.31 and 3.6.12, etcd would promote it without being
   * asked.
   */
  EtcdResult<Nothing> updatePeerUrl(EtcdAccess access, long id, String peerUrl);

  /** Sends the request to the member that is the leader at this time. */
  EtcdResult<Nothing> moveLeader(EtcdAccess access, long toId);

  /**
   * Deletes the history of all keys, except for the newest revisions. Returns when all voters that
   * answer have freed the space. That can take minutes.
   */
  EtcdResult<Nothing> compact(EtcdAccess access, long keptRevisions);

  /**
   * Returns when the member has finished. That can take minutes. If there is no answer in time, the
   * member still continues.
   */
  EtcdResult<Nothing> defragment(EtcdAccess access, MemberName member);

  /** Clears an alarm. */
  EtcdResult<Nothing> disarm(EtcdAccess access, EtcdView.Alarm alarm);

  /**
   * Asks whether etcd would allow the downgrade. Returns the current version of the cluster. Only
   * etcd 3.5 and later versions know this request.
   */
  EtcdResult<String> validateDowngrade(EtcdAccess access, String minor);

  /** Must not be called for a cluster of 3.5, because its members would refuse to restart. */
  EtcdResult<String> enableDowngrade(EtcdAccess access, String minor);

  EtcdResult<String> cancelDowngrade(EtcdAccess access);

  @Override
  void close();
}
