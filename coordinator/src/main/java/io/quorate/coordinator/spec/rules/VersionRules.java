package io.quorate.coordinator.spec.rules;

import io.quorate.common.model.EtcdVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Facts about etcd's versions: which ones lose data, which patch release a cluster needs before the
 * next minor version, and what can go wrong during an upgrade. Each entry has a reason and its
 * source. {@link VersionPath} uses them.
 */
public final class VersionRules {
  /** Versions that lose data. Quorate never starts them, not even during an upgrade. */
  static final List<Flaw> BAD =
      List.of(
          new Flaw(
              new EtcdVersion(3, 5, 0),
              new EtcdVersion(3, 5, 2),
              "a member that crashes under load can lose acknowledged writes, unnoticed",
              "etcd Documentation/postmortems/v3.5-data-inconsistency.md"));

  /** Versions with smaller flaws. Quorate starts them, but warns the owner. */
  static final List<Flaw> FLAWED =
      List.of(
          new Flaw(
              new EtcdVersion(3, 4, 0),
              new EtcdVersion(3, 4, 9999),
              "3.4 has reached its end of life: no fixes are made any more",
              "etcd CHANGELOG/README.md"),
          new Flaw(
              new EtcdVersion(3, 5, 3),
              new EtcdVersion(3, 5, 22),
              "defragmenting a member that is catching up can corrupt it, fixed in 3.5.23",
              "etcd CHANGELOG-3.5.md"),
          new Flaw(
              new EtcdVersion(3, 6, 0),
              new EtcdVersion(3, 6, 4),
              "defragmenting a member that is catching up can corrupt it, fixed in 3.6.5",
              "etcd CHANGELOG-3.6.md"),
          new Flaw(
              new EtcdVersion(3, 7, 0),
              new EtcdVersion(3, 7, 2),
              "followers that are behind catch up slowly, fixed in 3.7.3",
              "etcd pull request 22483"),
          new Flaw(
              new EtcdVersion(3, 7, 0),
              new EtcdVersion(3, 7, 3),
              "a member of an older cluster may not start, fixed in 3.7.4",
              "etcd pull request 22804"));

  /** The patch release that all members must run before the next minor version. */
  static final List<Departure> DEPARTURES =
      List.of(
          new Departure(
              "3.5",
              26,
              32,
              "members removed long ago come back (zombies) and voters turn into learners in 3.6,"
                  + " because 3.5 kept two member lists that could differ",
              "etcd upgrades/upgrade_3_6.md; etcd.io/blog/2025/zombie_members_upgrade;"
                  + " etcd issues 19557, 20793, 20967"),
          new Departure(
              "3.6",
              11,
              11,
              "earlier 3.6 releases may not work beside 3.7 during a rolling upgrade",
              "etcd upgrades/upgrade_3_7.md"));

  /**
   * The first release with a correct downgrade. Earlier ones misread the write-ahead log (etcd pull
   * request 22171).
   */
  static final EtcdVersion DOWNGRADES_WELL = new EtcdVersion(3, 7, 2);

  static final Hazard AUTH =
      new Hazard(
          "version.auth",
          "etcd's own authentication is enabled, and 3.5 reads such log entries of 3.4 differently:"
              + " etcd does not support this as a rolling upgrade",
          "disable it for the time of the upgrade: etcdctl auth disable",
          "etcd upgrades/upgrade_3_5.md; etcd issue 11943");
  static final Hazard V2_STORE =
      new Hazard(
          "version.v2store",
          "this cluster may hold data of etcd's version 2, with which 3.6 does not start",
          "check a stopped member with etcdutl 3.5.32 or later, because older ones do not read the"
              + " write-ahead log: etcdutl check v2store --data-dir DIR",
          "etcd upgrades/upgrade_3_6.md; etcd issues 20809, 20870");
  static final Hazard PATH =
      new Hazard(
          "version.path",
          "etcd's guide now asks for 3.5.32 before 3.6: from 3.5.26 on the member lists are"
              + " repaired, but content of version 2 in the write-ahead log is only looked for"
              + " since 3.5.32",
          "add a newer 3.5, which is then passed through: quorate release add etcd-v3.5.33-…",
          "etcd upgrades/upgrade_3_6.md; etcd issues 20809, 20870");

  /** The first 3.7 that starts with the write-ahead log of every older cluster. See OLD_LOG. */
  static final EtcdVersion STARTS_WITH_OLD_LOG = new EtcdVersion(3, 7, 4);

  static final Hazard OLD_LOG =
      new Hazard(
          "version.old-log",
          "before 3.7.4 etcd does not start if its write-ahead log holds entries about members"
              + " that an old version has written",
          "choose 3.7.4 or later: quorate release add etcd-v3.7.4-linux-ARCH.tar.gz",
          "etcd pull request 22804");

  /** A race between the two servers, see etcd pull requests 15517 and 15518. */
  private static final List<EtcdVersion> MIXES_HTTP_WELL =
      List.of(new EtcdVersion(3, 4, 25), new EtcdVersion(3, 5, 8));

  private static final List<EtcdVersion> DEFRAGMENTS_SAFELY =
      List.of(new EtcdVersion(3, 4, 38), new EtcdVersion(3, 5, 23), new EtcdVersion(3, 6, 5));

  private VersionRules() {}

  /**
   * Older releases can corrupt a member that receives a snapshot from the leader while it is
   * defragmented. Returns the release that fixes this; empty if this version has the fix.
   */
  public static Optional<EtcdVersion> fixOfDefragmentation(EtcdVersion version) {
    return DEFRAGMENTS_SAFELY.stream()
        .filter(fixed -> version.sameMinor(fixed) && version.compareTo(fixed) < 0)
        .findFirst();
  }

  /** True if clients that use http often fail when etcd also accepts https at the same port. */
  public static boolean failsWithHttpBesideHttps(EtcdVersion version) {
    return MIXES_HTTP_WELL.stream()
        .anyMatch(fixed -> version.sameMinor(fixed) && version.compareTo(fixed) < 0);
  }

  /** What is wrong with the versions from {@code first} to {@code last}, both included. */
  public record Flaw(EtcdVersion first, EtcdVersion last, String reason, String source) {
    boolean covers(EtcdVersion version) {
      return first.compareTo(version) <= 0 && version.compareTo(last) <= 0;
    }
  }

  /**
   * The condition for an upgrade from one minor version to the next.
   *
   * @param required with an older patch release, the upgrade is refused
   * @param recommended with an older patch release, the owner must accept a hazard
   */
  record Departure(String minor, int required, int recommended, String reason, String source) {
    boolean allows(EtcdVersion version) {
      return version.patch() >= required;
    }

    boolean recommends(EtcdVersion version) {
      return version.patch() >= recommended;
    }
  }

  /**
   * Something that can go wrong and that Quorate cannot check. The upgrade is refused until the
   * owner accepts the hazard by its name.
   */
  record Hazard(String name, String sentence, String remedy, String source) {
    boolean accepted(Set<String> accepted) {
      return accepted.contains(name) || accepted.contains("Q3207");
    }
  }

  /** Why Quorate never starts this version; empty if it does. */
  public static Optional<Flaw> bad(EtcdVersion version) {
    return BAD.stream().filter(flaw -> flaw.covers(version)).findFirst();
  }

  /** The smaller flaws of this version. */
  public static List<Flaw> flaws(EtcdVersion version) {
    return FLAWED.stream().filter(flaw -> flaw.covers(version)).toList();
  }

  /** True if Quorate supports this minor version. */
  public static boolean known(EtcdVersion version) {
    return EtcdSettings.minors().contains(version.minorText());
  }

  static Optional<Departure> departure(EtcdVersion from) {
    return DEPARTURES.stream().filter(d -> d.minor().equals(from.minorText())).findFirst();
  }
}
