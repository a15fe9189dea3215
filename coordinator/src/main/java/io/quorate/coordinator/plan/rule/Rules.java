package io.quorate.coordinator.plan.rule;

import io.quorate.coordinator.plan.Rule;
import java.util.List;

/**
 * The rules in the order in which the planner asks them.
 *
 * <p>The order is part of the safety. A rule may rely on everything that the rules before it have
 * excluded, so it can be moved only if it needs none of that. {@code PlannerSafetyTest} finds most
 * mistakes.
 */
public final class Rules {
  public static final List<Rule> IN_ORDER =
      List.of(
          new WatchedClusterRule(),
          // All other rules rely on the member configurations.
          new ConflictingClaimsRule(),
          new DeleteRule(),
          // Before BusyHostRule, which would wait for ever for a host that keeps a quorum.
          new RecoveryRule(),
          new ControlRule(),
          new ExpiredAuthoritiesRule(),
          new BusyHostRule(),
          // From here on, all hosts have finished their work, except those that cannot.
          new FoundingRule(),
          // From here on, the cluster has formed.
          new LoginRule(),
          new FailedMemberRule(),
          new MemberListRule(),
          // From here on, a quorum answers, and its member list has only known members.
          // Before UnfinishedChangeRule, which would start the isolated member again.
          new IsolationRule(),
          new UnfinishedChangeRule(),
          new LearnerRule(),
          // From here on, all members are voters, so only one membership change is under way.
          new MoveRule(),
          new AddressChangeRule(),
          new DatabaseRule(),
          new AddMemberRule(),
          new RejectedClientsRule(),
          new UpdateMembersRule(),
          // After the new members have been added, so that a replacement never reduces the cluster.
          new RemoveMemberRule(),
          new ClusterVersionRule());

  private Rules() {}
}
