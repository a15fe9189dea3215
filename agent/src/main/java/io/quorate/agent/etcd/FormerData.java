package io.quorate.agent.etcd;

import io.quorate.agent.host.Host;
import io.quorate.agent.host.Layout;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Changes the owner of data that a member had before Quorate. The coordinator names the
 * directories, so this refuses everything that does not look exactly like the data of one etcd.
 */
public final class FormerData {
  /** What the agent writes beside data while it works. */
  private static final String OF_AGENT = "|\\..*\\.quorate-(probe|tmp)";

  /** The log of etcd, with what it leaves there after a failure. */
  private static final Pattern LOG_FILE =
      Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal(\\.broken)?|[0-9]+\\.tmp" + OF_AGENT);

  /** Etcd has kept its own certificates in {@code fixtures}. */
  private static final Pattern BESIDE_DATA =
      Pattern.compile(
          "quorate-lineage\\.json|lost\\+found|\\.touch|fixtures|.*\\.set-aside-.*" + OF_AGENT);

  private final Host host;
  private final Layout layout;
  private final FormerUnit former;
  private final DataPlaces places;

  private FormerData(Host host, Layout layout, FormerUnit former) {
    this.host = host;
    this.layout = layout;
    this.former = former;
    this.places = DataPlaces.of(former, layout);
  }

  public static FormerData of(Host host, Layout layout, FormerUnit former) {
    return new FormerData(host, layout, former);
  }

  public void give(String user) throws IOException {
    requireMovable();
    host.giveTree(places.data(), "member"::equals, user);
    host.giveTree(places.wal(), all -> true, user);
  }

  /** Throws Q2027 if Quorate's own unit cannot use the data, or if it may be something else. */
  public void requireMovable() throws IOException {
    MemberConfig.Directories named = former.directories();
    for (String path : List.of(named.data(), named.wal())) {
      Optional<String> use = MemberDirectory.refusalToKeep(path);
      if (use.isPresent()) {
        throw refusal(path, "it is " + use.get());
      }
    }
    for (String entry : host.list(places.data())) {
      if (!entry.equals("member")
          && !BESIDE_DATA.matcher(entry).matches()
          && !places.wal().startsWith(places.data().resolve(entry))
          && !isOfOtherCluster(entry)) {
        throw refusal(named.data(), "it also contains " + printable(entry));
      }
    }
    for (String entry : host.list(places.wal())) {
      if (!LOG_FILE.matcher(entry).matches() || !host.stat(places.wal().resolve(entry)).isFile()) {
        throw refusal(named.wal(), "it also contains " + printable(entry));
      }
    }
    requireDirectories(places.data());
    requireDirectories(places.wal());
  }

  /** By default, the data of Quorate's clusters is in {@code /var/lib/etcd}. */
  private boolean isOfOtherCluster(String entry) throws IOException {
    Path data = places.data().resolve(entry.replaceFirst("-wal$", ""));
    return host.stat(data.resolve(places.stamp().getFileName())).exists();
  }

  private void requireDirectories(Path path) throws IOException {
    for (Path part = path; part != null && part.getNameCount() > 0; part = part.getParent()) {
      if (!host.stat(part).isDirectory()) {
        throw refusal(part.toString(), "it is not a directory");
      }
    }
    Optional<Path> closed = ClosedDirectory.above(host, path, layout.user());
    if (closed.isPresent() && !closed.get().startsWith(places.data())) {
      throw refusal(
          path.toString(), "the user %s cannot enter %s".formatted(layout.user(), closed.get()));
    }
  }

  private static QuorateException refusal(String path, String why) {
    return Problem.of(Code.Q2027, "Quorate cannot take over %s: %s".formatted(path, why))
        .withState("nothing in it was changed")
        .asException();
  }

  private static String printable(String name) {
    String cut = name.length() > 60 ? name.substring(0, 60) + "…" : name;
    return "'" + cut.replaceAll("\\p{Cntrl}", "?") + "'";
  }
}
