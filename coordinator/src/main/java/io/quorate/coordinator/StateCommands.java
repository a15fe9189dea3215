package io.quorate.coordinator;

import io.quorate.common.config.Configuration;
import io.quorate.common.config.Option;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.catalogue.ReferencedFiles;
import io.quorate.coordinator.catalogue.SnapshotStorage;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.etcd.live.StoreConnection;
import io.quorate.coordinator.files.DirectoryLock;
import io.quorate.coordinator.files.PrivateFiles;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.service.ClientCertificates;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.service.context.StoreCluster;
import io.quorate.coordinator.state.BackupFile;
import io.quorate.coordinator.state.CoordinatorDirectory;
import io.quorate.coordinator.state.Migration;
import io.quorate.coordinator.state.WholeState;
import io.quorate.coordinator.store.Clusters;
import io.quorate.coordinator.store.Store;
import io.quorate.coordinator.store.StoreKey;
import io.quorate.coordinator.store.etcd.ControlKeys;
import io.quorate.coordinator.store.etcd.EtcdDocuments;
import io.quorate.coordinator.store.etcd.EtcdStore;
import io.quorate.coordinator.store.etcd.Installation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The commands of {@code quorate-coordinator} that work on its state and then end. */
record StateCommands(StoreSettings settings, PrintStream out) {
  static final List<String> NAMES = List.of("backup", "restore", "restored", "migrate");

  static final List<Option> OPTIONS =
      List.of(
          Option.empty("file", "with backup and restore: the backup file"),
          Option.empty("to", "with migrate and restore: sqlite or etcd"),
          Option.empty(
              "store-cluster", "with --to etcd: the cluster of Quorate that becomes the store"),
          Option.empty(
              "replace",
              "with --to etcd: the id of an installation there whose state may be deleted"),
          Option.empty(
              "keep-operators",
              "with restore and restored: operators whose certificates stay valid; all others are revoked"),
          Option.empty(
              "revoke-hosts",
              "with restore and restored: hosts that were revoked after the backup was made"));

  private static final InstantSource CLOCK = InstantSource.system();

  void run(String command) throws IOException {
    requireOwner();
    if (command.equals("backup")) {
      backup();
      return;
    }
    DirectoryLock lock = data().lock();
    try (lock) {
      switch (command) {
        case "restore" -> restore();
        case "restored" -> restored();
        default -> migrate();
      }
    }
  }

  private Configuration configuration() {
    return settings.configuration();
  }

  private CoordinatorDirectory data() {
    return settings.data();
  }

  /** The coordinator could not read the files that another user creates. */
  private void requireOwner() throws IOException {
    Path directory = data().path();
    if (Files.exists(directory)
        && !Files.getOwner(directory).equals(Files.getOwner(Path.of("/proc/self")))) {
      String owner = Files.getOwner(directory).getName();
      throw refused(
          Code.Q1301,
          "%s belongs to the user %s".formatted(directory, owner),
          "sudo -u %s quorate-coordinator …".formatted(owner));
    }
  }

  private void requireDatabase() {
    data().requireNoUnfinishedRestore();
    if (!data().hasDatabase()) {
      throw refused(Code.Q1326, data().path() + " has no SQLite store", "check --data");
    }
  }

  /** Creates the key when SQLite needs it for the first time. */
  private StoreKey key() throws IOException {
    if (!data().usesEtcd() && StoreKey.createIfMissing(settings.keyFile())) {
      out.printf(
          "Created the key %s. Keep a copy of it in a safe place: no backup can be restored without it.%n",
          settings.keyFile());
    }
    return StoreKey.read(settings.keyFile());
  }

  private EtcdStore etcd(StoreConnection connection) throws IOException {
    return new EtcdStore(connection.keys(), key(), System::nanoTime);
  }

  private void backup() throws IOException {
    Path file = Path.of(configuration().require("file")).toAbsolutePath();
    if (Files.exists(file)) {
      throw refused(Code.Q1328, file + " exists already", "choose another --file");
    }
    if (data().usesEtcd() || settings.configuredAccess().isPresent()) {
      try (StoreConnection connection = new StoreConnection(settings.access())) {
        EtcdStore store =
            new EtcdStore(connection.keys(), StoreKey.read(settings.keyFile()), System::nanoTime);
        ControlKeys moment = store.control();
        moment.installationInUse(
            data().usesEtcd()
                ? data().storeFile().installation()
                : moment.installationId().orElse(""));
        write(new BackupFile(file, store.key()), WholeState.inEtcd(store, moment));
      }
    } else {
      requireDatabase();
      write(new BackupFile(file, key()), WholeState.inSqlite(data()));
    }
  }

  private void write(BackupFile backup, WholeState state) throws IOException {
    long count = backup.write(state);
    backup.forEach(
        (name, text) -> {
          if (text.equals(EtcdDocuments.UNREADABLE)) {
            out.printf("! %s is damaged in the store. Keep your older backups.%n", name);
          }
        });
    out.printf(
        "Wrote %d records and authorities to %s. Releases and snapshots are not in it.%n",
        count, backup.file());
  }

  private void restore() throws IOException {
    boolean toEtcd = configuration().find("to").isPresent() && settings.namesEtcd("to");
    BackupFile backup =
        new BackupFile(Path.of(configuration().require("file")), StoreKey.read(settings.keyFile()));
    ByteArrayOutputStream report =
        new ByteArrayOutputStream(); // is only true if the restore succeeds
    data()
        .restore(
            backup,
            CLOCK,
            store -> {
              markRestored(store, new PrintStream(report, true, StandardCharsets.UTF_8));
              closeFormerEtcd();
              reviewFiles(store, true);
            });
    out.print(report.toString(StandardCharsets.UTF_8));
    if (toEtcd) {
      out.println("The state is restored to SQLite, and now moves to etcd.");
      moveToEtcd();
    } else {
      out.println("The state is restored to SQLite. Remove 'store: etcd' if the settings have it.");
    }
  }

  private void closeFormerEtcd() {
    StoreAccess former;
    try {
      former = data().storeFile().access();
    } catch (QuorateException noStoreInEtcd) {
      return;
    }
    try (StoreConnection connection = new StoreConnection(former)) {
      if (!new Migration(data(), etcd(connection)).closeEtcd()) {
        out.println(
            "! The former store in etcd cannot be closed. Make sure that its coordinators stay stopped.");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restored() throws IOException {
    data().requireSqlite();
    try (Store store = data().openSqlite(CLOCK)) {
      markRestored(store, out);
    }
  }

  private void markRestored(Store store, PrintStream report) {
    new RestoredDataDirectory(store, data().path(), CLOCK.instant(), report)
        .mark(
            new RestoredDataDirectory.Choices(
                Set.copyOf(configuration().list("keep-operators")),
                Set.copyOf(configuration().list("revoke-hosts"))));
  }

  private void migrate() throws IOException {
    data().requireNoUnfinishedRestore();
    if (settings.namesEtcd("to")) {
      moveToEtcd();
      return;
    }
    if (data().usesEtcd()) {
      try (StoreConnection connection = new StoreConnection(settings.access())) {
        new Migration(data(), etcd(connection)).toSqlite();
      }
    }
    requireDatabase();
    try (Store store = data().openSqlite(CLOCK)) {
      reviewFiles(store, false);
    }
    out.println(
        "The state is in SQLite. Start only this coordinator, without the setting 'store: etcd'.");
  }

  private void moveToEtcd() throws IOException {
    String address = CoordinatorSetup.of(configuration()).addressInGroup();
    Optional<String> cluster = configuration().find("store-cluster");
    if (cluster.isPresent() == settings.configuredAccess().isPresent()) {
      throw refused(
          Code.Q1301,
          "the store in etcd must be named once",
          "give either --store-cluster NAME or --store-endpoints URLS");
    }
    if (!data().usesEtcd()) {
      requireDatabase();
    }
    Optional<Installation.Managed> managed =
        cluster.isPresent() && data().hasDatabase()
            ? Optional.of(managed(ClusterName.of(cluster.get())))
            : Optional.empty();
    StoreAccess access = managed.map(Installation.Managed::access).orElseGet(settings::access);
    // The first attempt may have succeeded. Then a second etcd would get a copy, and both could be
    // used.
    if (data().usesEtcd()
        && Collections.disjoint(access.endpoints(), data().storeFile().access().endpoints())) {
      throw refused(
          Code.Q1326,
          "the state has already moved to another etcd",
          "finish that migration, and then: quorate-coordinator migrate --to sqlite");
    }
    try (StoreConnection connection = new StoreConnection(access)) {
      new Migration(data(), etcd(connection))
          .toEtcd(
              new Installation(
                  ServiceContext.randomHex(8), List.of(address), managed, Optional.empty()),
              access,
              configuration().find("replace"));
    }
    out.printf(
        "The state is in etcd. Start this coordinator as %s, and then add the others: quorate coordinator add HOST:PORT%n",
        address);
  }

  private Installation.Managed managed(ClusterName name) throws IOException {
    try (Store store = data().openSqlite(CLOCK)) {
      Clusters.Cluster cluster =
          store
              .clusters()
              .find(name)
              .orElseThrow(
                  () ->
                      refused(
                          Code.Q1303,
                          "there is no cluster " + name,
                          "first deploy it: quorate apply -f FILE"));
      StoreCluster.requireSuitable(cluster.spec());
      if (store.activity().open(name).isPresent()) {
        cluster
            .intent()
            .previous()
            .ifPresent(StoreCluster::requireSuitable); // the rollout can still return to it
      }
      if (cluster.deleting() || !cluster.intent().foundation().formed()) {
        throw refused(
            Code.Q1327,
            "%s is being deployed, restored or deleted".formatted(name),
            "start the coordinator, and wait: quorate rollout status " + name);
      }
      return new Installation.Managed(
          name,
          new ClientCertificates(store, Authorities.open(data().pki(), CLOCK))
              .forStore(name, Optional.empty()));
    }
  }

  /**
   * Compares the releases and snapshots on this machine with the records that have just arrived.
   */
  private void reviewFiles(Store store, boolean isFromBackup) {
    LocalFiles files =
        LocalFiles.open(data().path(), CoordinatorSetup.of(configuration()).snapshots());
    try {
      SnapshotStorage storage =
          new SnapshotStorage(files.snapshots(), files.data(), store.snapshots());
      storage.addMissingNames();
      if (isFromBackup) {
        files
            .keepUnlisted(ReferencedFiles.all(store))
            .forEach(file -> out.println("Kept data that the backup does not know: " + file));
      }
    } catch (IOException e) {
      throw PrivateFiles.failed(files.snapshots(), e);
    }
    Set<String> missing = ReferencedFiles.listed(store);
    missing.removeAll(files.releases().digests());
    missing.removeAll(files.data().digests());
    if (!missing.isEmpty()) {
      out.printf(
          "! Releases and snapshots that are not on this machine: %d. Copy blobs/sha256/* and snapshots/.store/sha256/* from the other coordinators or from your file backup.%n",
          missing.size());
    }
  }

  private static QuorateException refused(Code code, String sentence, String remedy) {
    return Problem.of(code, sentence, remedy).asException();
  }
}
