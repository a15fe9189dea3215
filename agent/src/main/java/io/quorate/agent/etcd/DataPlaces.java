package io.quorate.agent.etcd;

import io.quorate.agent.host.Layout;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The paths of a member's data. The write-ahead log is a directory <em>inside</em> the one that the
 * member configuration names. The reason: etcd creates a new log beside the old one and then
 * renames it, so etcd must own the directory around the log. That directory can be the mount point
 * of a separate disk.
 *
 * <p>Data that a member had before Quorate stays where it is, also the log. But the agent never
 * creates new data there.
 *
 * @param data etcd's data directory
 * @param named the directory for the log that the member configuration names
 * @param isLog true if that directory is the log itself
 */
public record DataPlaces(Path data, Path named, boolean isLog) {
  private static final Pattern PLAIN = Pattern.compile("(/[A-Za-z0-9_][A-Za-z0-9._-]{0,99}){1,12}");
  private static final String SEED = ".quorate-seed";

  public static DataPlaces of(MemberConfig member, Layout layout) {
    return of(member.directories(), member.hasFormerData(), layout);
  }

  /** The places of the data that a member had before Quorate. */
  static DataPlaces of(FormerUnit former, Layout layout) {
    return of(former.directories(), true, layout);
  }

  private static DataPlaces of(MemberConfig.Directories directories, boolean isLog, Layout layout) {
    return new DataPlaces(
        layout.rooted(plain(directories.data())), layout.rooted(plain(directories.wal())), isLog);
  }

  /** The directory that etcd gets as its {@code wal-dir}. */
  public Path wal() {
    return isLog ? named : named.resolve("wal");
  }

  /** The file with the stamp. It is in the data directory, where etcd ignores it. */
  public Path stamp() {
    return data.resolve("quorate-lineage.json");
  }

  /** The directory that etcd creates in its data directory. */
  public Path member() {
    return data.resolve("member");
  }

  /**
   * The directory in which the agent prepares data that etcd does not create itself. It is in the
   * file system of the final place, so that the data can be renamed.
   */
  Path dataSeed() {
    return data.resolve(SEED);
  }

  Path walSeed() {
    return named.resolve(SEED);
  }

  private static Path plain(String text) {
    if (!PLAIN.matcher(text).matches()) {
      throw Problem.of(Code.Q1004, "a data directory is not a plain absolute path").asException();
    }
    return Path.of(text);
  }
}
