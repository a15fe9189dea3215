package io.quorate.common.model;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Everything that one etcd member on one host is to be. The agent makes the member match this
 * configuration, again and again. The configuration contains no commands: if the agent receives an
 * equal one, there is nothing to do.
 *
 * @param releases the release that the member runs, and others to prepare
 * @param settings etcd's own settings, by their names in etcd's configuration file
 */
public record MemberConfig(
    Id id,
    Endpoints endpoints,
    Directories directories,
    Releases releases,
    SortedMap<String, Setting> settings,
    Data data,
    Formation formation,
    Certificates certificates,
    Conduct conduct) {

  public MemberConfig {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /** Identifies a member by its cluster and its name in that cluster. */
  public record Id(ClusterName cluster, MemberName member) {
    @Override
    public String toString() {
      return cluster + "/" + member;
    }
  }

  /**
   * The address at which others reach the member, and its two ports. For clients, etcd also listens
   * on the loopback address.
   *
   * @param http empty if no member of the cluster uses http. Then the agent never sends a request
   *     without TLS
   */
  public record Endpoints(String address, int clientPort, int peerPort, Optional<Http> http) {
    public Endpoints(String address, int clientPort, int peerPort) {
      this(address, clientPort, peerPort, Optional.empty());
    }

    /** Members accept https at this URL even while they also accept http there. */
    public String clientUrl() {
      return "https://" + bracketed() + ":" + clientPort;
    }

    /** The URL that etcd tells clients. */
    public String advertisedClientUrl() {
      return scheme(Http::clients) + "://" + bracketed() + ":" + clientPort;
    }

    public String peerUrl() {
      return scheme(Http::peers) + "://" + bracketed() + ":" + peerPort;
    }

    /** True if the member uses http for this purpose. */
    public boolean usesHttp(Predicate<Http> purpose) {
      return http.filter(purpose).isPresent();
    }

    /** True if others reach the member at the same address and ports, with or without TLS. */
    public boolean isSamePlace(Endpoints other) {
      return address.equals(other.address)
          && clientPort == other.clientPort
          && peerPort == other.peerPort;
    }

    private String scheme(Predicate<Http> purpose) {
      return usesHttp(purpose) ? "http" : "https";
    }

    private String bracketed() {
      return address.contains(":") ? "[" + address + "]" : address;
    }
  }

  /**
   * Absolute paths. The write-ahead log has a directory of its own, which is often on another disk.
   */
  public record Directories(String data, String wal) {}

  /**
   * @param running the release that the member is to run
   * @param staged the releases that the agent is to unpack in advance
   */
  public record Releases(Release running, List<Release> staged) {
    public Releases {
      staged = List.copyOf(staged);
    }
  }

  /**
   * The identity of the member's data. When the agent creates a data directory, it stamps the
   * directory with this lineage. It never uses a directory with the stamp of another lineage. It
   * sets such a directory aside only if {@code supersedes} contains that other lineage.
   *
   * @param seed where the data comes from if there is none yet
   */
  public record Data(String lineage, Seed seed, List<String> supersedes) {
    public Data {
      supersedes = List.copyOf(supersedes);
    }
  }

  /**
   * How etcd finds the other members when it starts for the first time. etcd ignores this as soon
   * as it has data.
   *
   * @param initialMembers the peer URL of each member, by name
   * @param joinsExisting false if this member founds the cluster together with the others
   */
  public record Formation(
      SortedMap<String, String> initialMembers, boolean joinsExisting, String token) {
    public Formation {
      initialMembers = Collections.unmodifiableSortedMap(new TreeMap<>(initialMembers));
    }
  }

  /**
   * What the member's certificates are to be like.
   *
   * @param names more names and addresses. The certificates always contain the member's name and
   *     address, and the loopback addresses where they are needed
   * @param serial a higher number asks for new certificates
   * @param authorities empty for those with which the member began
   */
  public record Certificates(
      List<String> names,
      String keyAlgorithm,
      Duration validity,
      long serial,
      Optional<TrustedAuthorities> authorities) {
    public Certificates {
      names = List.copyOf(names);
    }

    /** With the authorities with which the member began. */
    public Certificates(List<String> names, String keyAlgorithm, Duration validity, long serial) {
      this(names, keyAlgorithm, validity, serial, Optional.empty());
    }
  }

  /**
   * Certificate authorities by their numbers. Each cluster counts its own authorities, and Quorate
   * creates the first one as number 1. Number 0 stands for all authorities from before Quorate.
   *
   * <p>A member trusts the authorities from {@code oldest} to {@code newest}, at most two. etcd
   * reads them only when it starts.
   *
   * @param signer the authority that signs new certificates
   */
  public record Trust(int oldest, int newest, int signer) {
    public Trust {
      if (oldest < 0 || signer < oldest || newest < signer || newest - oldest > 1) {
        throw Problem.of(
                Code.Q1004,
                "a member cannot trust the authorities %d to %d with the signer %d"
                    .formatted(oldest, newest, signer))
            .asException();
      }
    }

    public boolean includes(int number) {
      return oldest <= number && number <= newest;
    }

    /**
     * Also trusts the authorities of the other one, and takes the older signer. If these are more
     * than two authorities, the oldest ones are left out.
     */
    public Trust and(Trust other) {
      int last = Math.max(newest, other.newest);
      int first = Math.max(Math.min(oldest, other.oldest), last - 1);
      return new Trust(first, last, Math.max(Math.min(signer, other.signer), first));
    }

    public boolean includesAll(Trust other) {
      return includes(other.oldest) && includes(other.newest);
    }
  }

  /**
   * The authorities that a member uses with other members, and those that it uses with clients.
   *
   * <p>Clients may know only the oldest authority. So this one signs the certificate that a member
   * shows to its clients, and {@code clients.signer} signs only the certificates of clients.
   */
  public record TrustedAuthorities(Trust peers, Trust clients) {
    /** For a member that Quorate has installed. */
    public static final TrustedAuthorities FIRST = both(new Trust(1, 1, 1));

    /** For a member that was set up without Quorate. It keeps its certificates. */
    public static final TrustedAuthorities WITH_FORMER = both(new Trust(0, 1, 0));

    /** For a member that still runs as before Quorate. */
    static final TrustedAuthorities ONLY_FORMER = both(new Trust(0, 0, 0));

    private static TrustedAuthorities both(Trust trust) {
      return new TrustedAuthorities(trust, trust);
    }

    /** True if a member must restart to use the other authorities. */
    public boolean trustsOthersThan(TrustedAuthorities other) {
      return !(peers.includesAll(other.peers)
          && other.peers.includesAll(peers)
          && clients.includesAll(other.clients)
          && other.clients.includesAll(clients));
    }
  }

  public enum Run {
    /** Everything is in place, but etcd is not started. */
    PREPARED,
    RUNNING,
    STOPPED,
    /** Stopped and disabled, and its data is set aside. */
    RETIRED
  }

  /** What the agent does if somebody else has changed its files or services. */
  public enum Drift {
    REPAIR,
    REPORT
  }

  /**
   * Which voters must answer before a member starts after a boot of its host, while the coordinator
   * cannot be reached.
   */
  public enum AfterPowerLoss {
    MAJORITY,
    ALL
  }

  /**
   * How the agent treats the member's service.
   *
   * @param restartSerial a higher number asks for a restart
   * @param unit settings for the systemd unit
   * @param acceptedQuorumLoss why the owner accepts that the cluster may lose its quorum by this
   *     configuration. If it is empty, the host does nothing that costs the cluster its quorum
   * @param formerUnit empty if Quorate has installed the member
   */
  public record Conduct(
      Run run,
      long restartSerial,
      Drift drift,
      SortedMap<String, String> unit,
      Optional<String> acceptedQuorumLoss,
      AfterPowerLoss afterPowerLoss,
      Optional<FormerUnit> formerUnit) {
    /**
     * The owner accepted the loss because the quorum was already gone, and no new cluster has
     * started yet. If the quorum is back, because lost members have returned, the host still keeps
     * it.
     */
    public static final String RECOVERY = "recovery";

    /**
     * The members reject each other, because the certificate authorities have expired. If the
     * member serves nevertheless, the host keeps the quorum.
     */
    public static final String EXPIRED = "expired certificate authorities";

    /** A new cluster replaces this one. The host stops the member even if it sees a quorum. */
    public static final String REPLACED = "restore";

    public Conduct {
      unit = Collections.unmodifiableSortedMap(new TreeMap<>(unit));
      // Only Quorate's own unit can be stopped, or prepared for other data.
      formerUnit = formerUnit.map(former -> former.withInUse(former.inUse() && run == Run.RUNNING));
    }

    /** For a member that Quorate has installed. */
    public Conduct(
        Run run,
        long restartSerial,
        Drift drift,
        SortedMap<String, String> unit,
        Optional<String> acceptedQuorumLoss,
        AfterPowerLoss afterPowerLoss) {
      this(run, restartSerial, drift, unit, acceptedQuorumLoss, afterPowerLoss, Optional.empty());
    }

    public Conduct(
        Run run,
        long restartSerial,
        Drift drift,
        SortedMap<String, String> unit,
        Optional<String> acceptedQuorumLoss) {
      this(run, restartSerial, drift, unit, acceptedQuorumLoss, AfterPowerLoss.MAJORITY);
    }

    public Conduct withRun(Run other) {
      return new Conduct(
          other, restartSerial, drift, unit, acceptedQuorumLoss, afterPowerLoss, formerUnit);
    }

    public Conduct withAcceptedQuorumLoss(Optional<String> accepted) {
      return new Conduct(run, restartSerial, drift, unit, accepted, afterPowerLoss, formerUnit);
    }

    public Conduct withFormerUnit(FormerUnit former) {
      return new Conduct(
          run, restartSerial, drift, unit, acceptedQuorumLoss, afterPowerLoss, Optional.of(former));
    }

    /** True if the unit that ran the member before Quorate still has to run it. */
    public boolean usesFormerUnit() {
      return formerUnit.filter(FormerUnit::inUse).isPresent();
    }

    public boolean keepsQuorumDuringRecovery() {
      return acceptedQuorumLoss.filter(RECOVERY::equals).isPresent();
    }

    /** True if the host may stop a member that does not serve, but must keep a quorum. */
    public boolean acceptsOnlyLostQuorum() {
      return keepsQuorumDuringRecovery() || acceptedQuorumLoss.filter(EXPIRED::equals).isPresent();
    }

    public boolean isReplaced() {
      return acceptedQuorumLoss.filter(REPLACED::equals).isPresent();
    }
  }

  /**
   * A digest of everything that etcd reads at its start and does not read again. A process that was
   * started with the same fingerprint needs no restart.
   */
  public String fingerprint() {
    return Fingerprints.of(this);
  }

  public MemberConfig withRun(Run run) {
    return withConduct(conduct.withRun(run));
  }

  public MemberConfig withConduct(Conduct newConduct) {
    return new MemberConfig(
        id, endpoints, directories, releases, settings, data, formation, certificates, newConduct);
  }

  /** The authorities with which the member began. */
  public TrustedAuthorities firstAuthorities() {
    return conduct
        .formerUnit()
        .map(former -> former.authorities().first())
        .orElse(TrustedAuthorities.FIRST);
  }

  /** The authorities that the member uses when it runs with this configuration. */
  public TrustedAuthorities authorities() {
    return conduct
        .formerUnit()
        .filter(FormerUnit::inUse)
        .map(former -> former.authorities().orFirst(TrustedAuthorities.ONLY_FORMER))
        .orElseGet(this::authoritiesInOwnUnit);
  }

  /**
   * The authorities that the member uses in Quorate's unit. While it still runs in its former unit,
   * its files for Quorate's unit are ready already.
   */
  public TrustedAuthorities authoritiesInOwnUnit() {
    return certificates.authorities().orElseGet(this::firstAuthorities);
  }

  /** True if the member shows others the certificate that it had before Quorate. */
  public boolean keepsPeerCertificate() {
    return conduct.formerUnit().isPresent() && authorities().peers().signer() == 0;
  }

  /** True if the member shows its clients the certificate that it had before Quorate. */
  public boolean keepsServerCertificate() {
    return conduct.formerUnit().isPresent() && authorities().clients().oldest() == 0;
  }

  /** True if the member still has the data that it had before Quorate, in the same place. */
  public boolean hasFormerData() {
    return conduct.formerUnit().filter(it -> it.directories().equals(directories)).isPresent();
  }

  /** For a member that was set up without Quorate. */
  public MemberConfig withFormerUnit(FormerUnit former, Directories present) {
    return new MemberConfig(
        id,
        endpoints,
        present,
        releases,
        settings,
        data,
        formation,
        certificates,
        conduct.withFormerUnit(former));
  }

  /**
   * For a member whose authorities have expired. It restarts with new ones, in Quorate's own unit.
   */
  public MemberConfig withAuthoritiesAfterExpired(TrustedAuthorities newAuthorities) {
    Conduct inOwnUnit =
        conduct
            .formerUnit()
            .map(former -> conduct.withFormerUnit(former.withInUse(false)))
            .orElse(conduct);
    return withCertificates(
            new Certificates(
                certificates.names(),
                certificates.keyAlgorithm(),
                certificates.validity(),
                certificates.serial(),
                Optional.of(newAuthorities)))
        .withConduct(inOwnUnit.withAcceptedQuorumLoss(Optional.of(Conduct.EXPIRED)));
  }

  /** The same member. Its agent may send requests without TLS to members that use http. */
  public MemberConfig withHttp(Http http) {
    return withEndpoints(
        new Endpoints(
            endpoints.address(), endpoints.clientPort(), endpoints.peerPort(), Optional.of(http)));
  }

  public MemberConfig withEndpoints(Endpoints newEndpoints) {
    return new MemberConfig(
        id, newEndpoints, directories, releases, settings, data, formation, certificates, conduct);
  }

  public MemberConfig withReleases(Releases newReleases) {
    return new MemberConfig(
        id, endpoints, directories, newReleases, settings, data, formation, certificates, conduct);
  }

  public MemberConfig withData(Data newData) {
    return new MemberConfig(
        id, endpoints, directories, releases, settings, newData, formation, certificates, conduct);
  }

  public MemberConfig withCertificates(Certificates newCertificates) {
    return new MemberConfig(
        id, endpoints, directories, releases, settings, data, formation, newCertificates, conduct);
  }

  public MemberConfig withFormation(Formation newFormation) {
    return new MemberConfig(
        id, endpoints, directories, releases, settings, data, newFormation, certificates, conduct);
  }

  public MemberConfig withSettings(Map<String, Setting> newSettings) {
    return new MemberConfig(
        id,
        endpoints,
        directories,
        releases,
        new TreeMap<>(newSettings),
        data,
        formation,
        certificates,
        conduct);
  }
}
