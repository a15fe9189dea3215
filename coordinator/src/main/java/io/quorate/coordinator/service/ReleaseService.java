package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Release;
import io.quorate.coordinator.apiv1.ReleaseView;
import io.quorate.coordinator.catalogue.ReleaseImporter;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Releases.Entry;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Shows, adds and removes releases of etcd in the catalogue. */
public class ReleaseService {
  private final ServiceContext context;
  private final ReleaseImporter intake;

  public ReleaseService(ServiceContext context, ReleaseImporter intake) {
    this.context = context;
    this.intake = intake;
  }

  public List<ReleaseView> all() {
    return context.store().releases().list().stream()
        .sorted(
            Comparator.comparing((Entry e) -> e.release().version())
                .thenComparing(e -> e.release().architecture()))
        .map(this::view)
        .toList();
  }

  /** Where uploads are written: on the same file system as the catalogue. */
  public Path incoming() {
    return intake.incoming();
  }

  /**
   * Reads version and architecture from the archive and moves it into the catalogue. If this fails,
   * the caller deletes the file.
   */
  public ReleaseView add(Path archive, Optional<String> expectedSha256, Caller by) {
    return view(intake.add(archive, expectedSha256, context.now(), by.name()));
  }

  /**
   * Takes a version, or a digest if a version has several archives. Refuses with Q1104 while the
   * release is in use.
   */
  public ReleaseView remove(String versionOrSha256, Caller by) {
    List<Entry> found =
        context.store().releases().list().stream()
            .filter(
                e ->
                    e.release().sha256().equals(versionOrSha256)
                        || e.release().version().toString().equals(versionOrSha256))
            .toList();
    if (found.size() != 1) {
      throw Problem.of(
              Code.Q1314,
              found.isEmpty()
                  ? "there is no release " + versionOrSha256
                  : "there are several releases %s; name one by its digest"
                      .formatted(versionOrSha256))
          .withState("nothing was changed")
          .withRemedy("quorate release list")
          .asException();
    }
    ReleaseView removed = view(found.getFirst());
    intake.remove(found.getFirst().release().sha256(), r -> !users(r).isEmpty());
    return removed;
  }

  private ReleaseView view(Entry entry) {
    Release release = entry.release();
    return new ReleaseView(
        release.version().toString(),
        release.architecture(),
        release.sha256(),
        release.size(),
        entry.added(),
        entry.by(),
        users(release));
  }

  /** The clusters that use the release now, or whose file names its version. */
  private List<String> users(Release release) {
    return context.store().clusters().list().stream()
        .filter(c -> c.spec().version().equals(release.version()) || issued(c, release))
        .map(c -> c.name().value())
        .toList();
  }

  private boolean issued(Cluster cluster, Release release) {
    return context.store().hostConfigs().of(cluster.name()).values().stream()
        .map(i -> i.document().releases())
        .anyMatch(r -> names(r, release));
  }

  private static boolean names(MemberConfig.Releases releases, Release release) {
    return releases.running().equals(release) || releases.staged().contains(release);
  }
}
