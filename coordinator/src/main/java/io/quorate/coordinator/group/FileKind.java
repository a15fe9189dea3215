package io.quorate.coordinator.group;

import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.catalogue.LocalFiles;
import java.util.Locale;

/** The two kinds of files that coordinators copy to each other. */
enum FileKind {
  RELEASES,
  DATA;

  BlobStore in(LocalFiles files) {
    return this == RELEASES ? files.releases() : files.data();
  }

  String path() {
    return "/files/" + name().toLowerCase(Locale.ROOT) + "/";
  }
}
