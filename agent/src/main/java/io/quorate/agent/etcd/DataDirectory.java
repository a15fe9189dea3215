package io.quorate.agent.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.host.Access;
import io.quorate.agent.host.CrashPoints.DurableStep;
import io.quorate.agent.host.Host;
import io.quorate.agent.host.Layout;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Observes a member's data directory, creates and stamps it, and sets it aside. Neither this class
 * nor any other part of the agent deletes the data that a member's etcd has written.
 *
 * <p>The stamp says to which member and lineage the data belongs. It is written before the data is
 * created. When data is set aside, the log is renamed first, and then the data directory with the
 * stamp in it. So if the agent is killed in between, the data directory still shows what it was.
 */
public final class DataDirectory {
  static final String ASIDE = ".set-aside-";

  private final Host host;
  private final Layout layout;

  public DataDirectory(Host host, Layout layout) {
    this.host = host;
    this.layout = layout;
  }

  public ObservedData observe(MemberConfig member) throws IOException {
    return observe(DataPlaces.of(member, layout));
  }

  /** Observes the data that the member had before Quorate. */
  public ObservedData observe(FormerUnit former) throws IOException {
    return observe(DataPlaces.of(former, layout));
  }

  private ObservedData observe(DataPlaces places) throws IOException {
    List<String> entries = new ArrayList<>(host.list(places.data()));
    entries.remove(places.stamp().getFileName().toString());
    entries.remove(places.dataSeed().getFileName().toString());
    entries.remove("lost+found");
    ObservedData.Content content =
        entries.isEmpty()
            ? ObservedData.Content.NOTHING
            : entries.contains("member") && host.stat(places.member().resolve("snap")).isDirectory()
                ? ObservedData.Content.ETCD
                : ObservedData.Content.SOMETHING_ELSE;
    boolean log = host.list(places.wal()).stream().anyMatch(name -> name.endsWith(".wal"));
    return new ObservedData(
        host.text(places.stamp()).flatMap(Stamp::fromJson),
        content,
        log ? ObservedData.Wal.LOG : ObservedData.Wal.NOTHING,
        setAside(places));
  }

  /** Creates and stamps the directories for new data. etcd creates the data when it starts. */
  public void makeEmpty(MemberConfig member) throws IOException {
    makeDirectories(member);
    stamp(member, Stamp.of(member, Stamp.Phase.READY));
  }

  /**
   * Creates the directories, or takes over empty ones. Throws Q2027 if something else uses them.
   */
  void makeDirectories(MemberConfig member) throws IOException {
    Optional<Problem> taken = new DirectoryTakeoverCheck(host, layout).refusal(member);
    if (taken.isPresent()) {
      throw taken.get().asException();
    }
    DataPlaces places = DataPlaces.of(member, layout);
    host.makeDirectory(places.data(), Access.closed(layout.user()));
    host.makeDirectory(places.named(), Access.closed(layout.user()));
  }

  /**
   * Gives data that etcd has written without Quorate to the user who runs Quorate's own unit, and
   * stamps it. If the member has other data now, this is only stamped.
   */
  public void takeOver(MemberConfig member, FormerUnit former) throws IOException {
    if (member.hasFormerData()) {
      FormerData.of(host, layout, former).give(layout.user());
    }
    stamp(
        DataPlaces.of(former, layout),
        new Stamp(
            former.lineage(),
            member.id().cluster().value(),
            member.id().member().value(),
            Stamp.Phase.READY));
  }

  /** Gives the data back to the user who ran the member before Quorate. */
  public void giveBack(FormerUnit former) throws IOException {
    FormerData.of(host, layout, former).give(former.user());
  }

  public void removeStamp(FormerUnit former) throws IOException {
    host.removeTree(DataPlaces.of(former, layout).stamp());
  }

  public void stamp(MemberConfig member, Stamp stamp) throws IOException {
    stamp(DataPlaces.of(member, layout), stamp);
  }

  private void stamp(DataPlaces places, Stamp stamp) throws IOException {
    host.crashPoints().before(DurableStep.STAMP);
    host.write(places.stamp(), stamp.toJson().getBytes(UTF_8), Access.PUBLIC);
    host.crashPoints().after(DurableStep.STAMP);
  }

  /**
   * Sets the log and the data aside: renames them, so that they are kept but not used any more. If
   * this was interrupted, the next call continues.
   */
  public void setAside(MemberConfig member) throws IOException {
    DataPlaces places = DataPlaces.of(member, layout);
    String lineage =
        host.text(places.stamp()).flatMap(Stamp::fromJson).map(Stamp::lineage).orElse("unknown");
    String suffix = ASIDE + lineage.replaceAll("[^A-Za-z0-9-]", "_") + "-";
    if (host.stat(places.wal()).exists() && !places.wal().startsWith(places.member())) {
      host.crashPoints().before(DurableStep.SET_ASIDE_WAL);
      host.rename(places.wal(), free(places.wal(), suffix));
      host.crashPoints().after(DurableStep.SET_ASIDE_WAL);
    }
    // A data directory from before Quorate can be a mount point, which cannot be renamed.
    Path data = places.isLog() ? places.member() : places.data();
    if (host.stat(data).exists()) {
      host.crashPoints().before(DurableStep.SET_ASIDE_DATA);
      host.rename(data, free(data, suffix));
      host.crashPoints().after(DurableStep.SET_ASIDE_DATA);
    }
    if (places.isLog()) {
      host.removeTree(places.stamp());
    }
  }

  private Path free(Path path, String suffix) throws IOException {
    for (int n = 1; ; n++) {
      Path candidate = path.resolveSibling(path.getFileName() + suffix + n);
      if (!host.stat(candidate).exists()) {
        return candidate;
      }
    }
  }

  private List<String> setAside(DataPlaces places) throws IOException {
    List<String> found = new ArrayList<>();
    List<Path> renamed = new ArrayList<>(List.of(places.data(), places.wal()));
    if (places.isLog()) {
      renamed.add(places.member());
    }
    for (Path place : renamed) {
      Optional<Path> parent = Optional.ofNullable(place.getParent());
      for (String name : parent.isPresent() ? host.list(parent.get()) : List.<String>of()) {
        if (name.startsWith(place.getFileName() + ASIDE)) {
          found.add(place.resolveSibling(name).toString());
        }
      }
    }
    return found;
  }
}
