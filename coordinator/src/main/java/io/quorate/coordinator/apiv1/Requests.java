package io.quorate.coordinator.apiv1;

import java.util.List;
import java.util.Optional;

/** The bodies of requests. A request with any other field is refused. */
public final class Requests {
  private Requests() {}

  /**
   * Plans a change.
   *
   * @param text the cluster file as its owner wrote it
   * @param accept risks that the owner accepts, in addition to those that the file accepts
   */
  public record Spec(String text, Optional<String> fileName, List<String> accept) {
    public Spec {
      accept = List.copyOf(accept);
    }
  }

  /**
   * Applies a cluster file.
   *
   * @param basedOn the request is refused if the cluster has another revision now
   * @param ignore names of preflight checks that may fail
   * @param limit the members that the rollout may change; empty for all
   */
  public record Apply(
      String text,
      Optional<String> fileName,
      Optional<Long> basedOn,
      List<String> ignore,
      List<String> limit) {
    public Apply {
      ignore = List.copyOf(ignore);
      limit = List.copyOf(limit);
    }
  }

  /**
   * Applies a plan. See {@link Apply} and {@link Spec} for the other fields.
   *
   * @param seed the id of the snapshot with whose data a new cluster starts
   */
  public record ApplyPlan(
      List<String> ignore, List<String> limit, List<String> accept, Optional<String> seed) {
    public ApplyPlan {
      accept = List.copyOf(accept);
      ignore = List.copyOf(ignore);
      limit = List.copyOf(limit);
    }
  }

  /**
   * Makes a snapshot from a data directory on a host.
   *
   * @param wal the directory of the log, if it is not in the data directory
   */
  public record Salvage(String host, String data, Optional<String> wal, Optional<String> version) {}

  /**
   * Runs the preflight checks for a cluster file, or for an existing cluster.
   *
   * @param text the cluster file; if it is missing, {@code cluster} must name a cluster
   */
  public record Check(
      Optional<String> text,
      Optional<String> fileName,
      Optional<String> cluster,
      Optional<String> operation,
      List<String> ignore) {
    public Check {
      ignore = List.copyOf(ignore);
    }
  }

  public record Reason(Optional<String> reason) {}

  /**
   * @param back whether to return to the revision that the cluster reached last
   */
  public record Abort(Optional<String> reason, boolean back) {}

  /**
   * @param to the hosts that may get the members; empty for the clusters' spare hosts
   */
  public record Drain(List<String> to) {
    public Drain {
      to = List.copyOf(to);
    }
  }

  /**
   * Replaces a member with a new one.
   *
   * @param with the host for the new member
   * @param address by default, an address that the host's agent has reported
   */
  public record Replace(String with, Optional<String> address) {}

  /**
   * Moves a member to another host.
   *
   * @param how {@code copy} keeps the member's id and data, {@code learner} replaces it with a new
   *     member. By default, the coordinator chooses: a copy, unless a learner is better
   */
  public record Move(String to, Optional<String> address, Optional<String> how) {}

  /**
   * Upgrades agents.
   *
   * @param id 16 hex digits that the client has chosen for this upgrade. It repeats the request
   *     with this id until the upgrade has ended
   * @param hosts empty for all hosts
   * @param version by default, the newest one of which the coordinator has a package
   */
  public record UpgradeAgents(String id, List<String> hosts, Optional<String> version) {
    public UpgradeAgents {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * @param cluster the name for the only cluster, or the one to choose among several
   */
  public record FindClusters(List<String> hosts, Optional<String> cluster) {
    public FindClusters {
      hosts = List.copyOf(hosts);
    }
  }

  /** Looks for members that Quorate does not manage. */
  public record FindCertificates(List<String> hosts) {
    public FindCertificates {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * Replaces expired certificates of a member that Quorate does not manage.
   *
   * @param certificates for the present keys
   * @param authorities everything that etcd is to trust
   * @param followsOthers true if other members have new certificates already
   */
  public record ReplaceCertificates(
      String unit, List<NewFile> certificates, List<NewFile> authorities, boolean followsOthers) {
    public ReplaceCertificates {
      certificates = List.copyOf(certificates);
      authorities = List.copyOf(authorities);
    }
  }

  public record NewFile(String path, String pem) {}

  /** Changes the address of all members on a host. */
  public record Readdress(String address) {}

  /**
   * @param members empty for all members. They are restarted one after the other
   */
  public record Restart(List<String> members) {
    public Restart {
      members = List.copyOf(members);
    }
  }

  public record RotateCertificates(List<String> members) {
    public RotateCertificates {
      members = List.copyOf(members);
    }
  }

  /**
   * Replaces certificate authorities of a cluster.
   *
   * @param peers the authority that members trust for each other
   * @param clients the authority that members and clients trust for each other
   */
  public record ReplaceAuthorities(Phase phase, boolean peers, boolean clients) {
    public enum Phase {
      /** Trust a new authority besides the old one, and use the new one for new certificates. */
      START,
      /** Do not trust the old one any more. */
      FINISH,
      /** Use only the old one again. */
      REVERT,
      /** The old ones have expired, so that the members reject each other. */
      RECOVER
    }
  }

  /**
   * Replaces the data of a cluster with a snapshot.
   *
   * @param confirm the name of the cluster
   * @param off the former voters that Quorate cannot stop now. Their owner confirms that they stay
   *     off
   */
  public record Restore(
      String snapshot,
      String confirm,
      boolean skipHashCheck,
      List<String> accept,
      List<String> off) {
    public Restore {
      accept = List.copyOf(accept);
      off = List.copyOf(off);
    }
  }

  /**
   * Creates a new cluster from the data of a survivor. See {@link Restore} for the other fields.
   *
   * @param survivor by default, the member that the coordinator chooses
   */
  public record Recover(
      Optional<String> survivor, String confirm, List<String> accept, List<String> off) {
    public Recover {
      accept = List.copyOf(accept);
      off = List.copyOf(off);
    }
  }

  /**
   * Asks for a token with which hosts join.
   *
   * @param host the only host that may join
   * @param hosts the hosts that may join, if there are several
   * @param count how many hosts may join, if they can have any names; by default one
   * @param network the only network from which they may join, for example 10.77.0.0/24
   */
  public record Token(
      Optional<String> host,
      List<String> hosts,
      Optional<Long> count,
      Optional<String> network,
      Optional<Long> ttlSeconds) {
    public Token {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * @param role viewer, operator or admin
   */
  public record Operator(String name, String role, String csrPem, Optional<Long> ttlSeconds) {}

  public record Credential(String commonName, String csrPem, Optional<Long> ttlSeconds) {}

  /**
   * Ends the replacement of the coordinator's authorities.
   *
   * @param accept hosts.locked-out, operators.locked-out
   */
  public record RemoveAuthorities(List<String> accept) {
    public RemoveAuthorities {
      accept = List.copyOf(accept);
    }
  }

  /**
   * @param address HOST:PORT, as the coordinator advertises it
   */
  public record CoordinatorAddress(String address) {}

  /**
   * Defragments members.
   *
   * @param all also members in whose database little is free
   * @param accept hazards that the operator accepts
   */
  public record Defragment(boolean all, List<String> accept) {
    public Defragment {
      accept = List.copyOf(accept);
    }
  }

  /**
   * Tests a disk.
   *
   * @param appends how many blocks of 2300 bytes are written and synced; 10,000 by default
   */
  public record ProbeDisk(String directory, Optional<Long> appends) {}
}
