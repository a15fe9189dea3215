package io.quorate.coordinator.plan;

import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.model.MemberName;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One change of one cluster. A step is data, not code, so it can be printed, compared, previewed
 * and recorded before it is carried out.
 */
public sealed interface Step {
  /** What the step does, for people. The sentence also identifies it in a rollout's records. */
  String describe();

  /**
   * Sends new member configurations to hosts. Each host compares the configuration with what it
   * runs, and starts or stops etcd only if they differ.
   */
  record Configure(Purpose purpose, SortedMap<HostName, MemberConfig> configs) implements Step {
    public Configure {
      configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
    }

    @Override
    public String describe() {
      return purpose.words().formatted(String.join(", ", members()));
    }

    /**
     * The configurations that must be applied before the step is finished. When a new cluster is
     * forced, that is only the one of the survivor. The other hosts merely learn that the old
     * cluster has been replaced, and some of them may never come back.
     */
    public SortedMap<HostName, MemberConfig> requiredConfigs() {
      SortedMap<HostName, MemberConfig> required = new TreeMap<>(configs);
      if (purpose == Purpose.FORCE) {
        required.values().removeIf(c -> c.conduct().run() != MemberConfig.Run.RUNNING);
      }
      return required;
    }

    public List<String> members() {
      return requiredConfigs().values().stream().map(c -> c.id().member().value()).toList();
    }
  }

  /** Why configurations are sent. Only gates and messages use it, a host does not need it. */
  enum Purpose {
    /** Hosts get everything that a new member needs, so that its start cannot fail for that. */
    PREPARE("prepare %s: release, certificates, configuration; nothing is started"),
    /** The founding members start together, because none of them has a quorum alone. */
    FORM("start %s together as a new cluster"),
    /** Hosts get a new release while their members still run the old one. */
    STAGE("fetch, verify and unpack the release for %s"),
    ADJUST("change %s without a restart"),
    RESTART("restart %s with the change"),
    START("start %s"),
    JOIN("start %s as a learner"),
    /** The data stays in its place, so the member can start again. */
    STOP("stop %s"),
    RETIRE("stop %s for good and set its data aside"),
    RESTORE("restore the snapshot for %s"),
    /**
     * Before a recovery. The copy shows whether etcd can start with this data at all, while there
     * may still be another survivor.
     */
    SALVAGE("stop %s, copy its data and test the copy"),
    /** Etcd is started once with {@code --force-new-cluster}, which drops all other members. */
    FORCE("start a new one-member cluster from the data of %s");

    private final String words;

    Purpose(String words) {
      this.words = words;
    }

    String words() {
      return words;
    }
  }

  /**
   * Removes the configuration of a retired member from its host. The data that was set aside stays
   * there.
   */
  record Forget(HostName host, MemberConfig.Id member) implements Step {
    @Override
    public String describe() {
      return "delete the configuration of %s on %s".formatted(member.member(), host);
    }
  }

  record AddLearner(MemberName member, String peerUrl) implements Step {
    @Override
    public String describe() {
      return "add %s as a learner".formatted(member);
    }
  }

  record Promote(MemberName member, long id) implements Step {
    @Override
    public String describe() {
      return "promote %s to a voter".formatted(member);
    }
  }

  record RemoveMember(MemberName member, long id) implements Step {
    @Override
    public String describe() {
      return "remove %s from the cluster".formatted(member);
    }
  }

  record UpdatePeerUrl(MemberName member, long id, String peerUrl) implements Step {
    @Override
    public String describe() {
      return "tell the cluster that %s is at %s".formatted(member, peerUrl);
    }
  }

  record MoveLeader(MemberName from, MemberName to, long toId) implements Step {
    @Override
    public String describe() {
      return "move leadership from %s to %s".formatted(from, to);
    }
  }

  record SaveSnapshot(MemberName from, HostName host) implements Step {
    @Override
    public String describe() {
      return "save a snapshot from %s".formatted(from);
    }
  }

  enum DowngradeAction {
    ENABLE,
    CANCEL
  }

  record Downgrade(DowngradeAction action, String minor) implements Step {
    @Override
    public String describe() {
      return action == DowngradeAction.ENABLE
          ? "enable the downgrade to %s".formatted(minor)
          : "cancel the downgrade to %s".formatted(minor);
    }
  }

  /** Packs the data of a stopped member, so that another host can continue with it. */
  record ExportData(MemberName member, HostName host, String lineage) implements Step {
    @Override
    public String describe() {
      return "copy the data of %s from %s".formatted(member, host);
    }
  }

  /** A step of the {@link DatabaseWork}. */
  sealed interface OnDatabase extends Step {}

  /** Deletes the history of all keys, except for the newest revisions. */
  record Compact(long keptRevisions) implements OnDatabase {
    @Override
    public String describe() {
      return keptRevisions == 0
          ? "compact the whole history"
          : "compact the history, except for %d revisions".formatted(keptRevisions);
    }
  }

  /** The member answers no reads and applies no writes until it has finished. */
  record Defragment(MemberName member) implements OnDatabase {
    @Override
    public String describe() {
      return "defragment " + member;
    }
  }

  record ClearAlarm(String kind) implements OnDatabase {
    @Override
    public String describe() {
      return "clear the alarm " + kind;
    }
  }

  /** Saves a decision in the cluster's {@link Intent}. Nothing changes on a host or in etcd. */
  record Note(Decided decided) implements Step {
    @Override
    public String describe() {
      return decided.describe();
    }
  }

  /** Decisions that no observation could recover after a restart of the coordinator. */
  sealed interface Decided {
    String describe();

    /** True if the rollout ends here, without having done what it was for. */
    default boolean endsRollout() {
      return false;
    }

    /** The new cluster serves. It is never founded again, even if all its members are lost. */
    record Formed(long clusterId, List<MemberName> members) implements Decided {
      public Formed {
        members = List.copyOf(members);
      }

      @Override
      public String describe() {
        return "the cluster has formed";
      }
    }

    /** The rollout has failed and returns to the previous revision, as its owner has asked. */
    record TurnedBack(String reason) implements Decided {
      @Override
      public String describe() {
        return "go back to the previous revision: " + reason;
      }
    }

    /**
     * The member does not run its configuration, because somebody has changed something on its
     * host. The intent then asks for one more restart, which goes through all gates.
     */
    record Repair(MemberName member) implements Decided {
      @Override
      public String describe() {
        return "%s does not run its configuration and must restart".formatted(member);
      }
    }

    /** A recovery is given up before it has replaced anything. The old cluster continues. */
    record CalledOff(long clusterId, String why) implements Decided {
      @Override
      public String describe() {
        return "the recovery is called off: " + why;
      }

      @Override
      public boolean endsRollout() {
        return true;
      }
    }

    /**
     * Some clients still need the old certificate authority. All members trust it again, until the
     * owner has given these clients new certificates.
     */
    record ClientsRejected(TrustedAuthorities authorities, String why) implements Decided {
      @Override
      public String describe() {
        return "keep the old certificate authority: " + why;
      }

      @Override
      public boolean endsRollout() {
        return true;
      }
    }

    /** The restored or recovered cluster serves, so the ordinary rules apply again. */
    record Recovered(long clusterId) implements Decided {
      @Override
      public String describe() {
        return "the cluster serves again";
      }
    }
  }
}
