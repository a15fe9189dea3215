package io.quorate.coordinator;

import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Credentials;
import io.quorate.common.tls.TlsOptions;
import io.quorate.common.wire.AgentMessages;
import io.quorate.common.wire.WireMapper;
import io.quorate.coordinator.apiv1.codec.ApiJson;
import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.etcd.live.StoreConnection;
import io.quorate.coordinator.files.DirectoryLock;
import io.quorate.coordinator.group.ActiveRole;
import io.quorate.coordinator.group.Candidate;
import io.quorate.coordinator.group.Isolation;
import io.quorate.coordinator.group.Repeated;
import io.quorate.coordinator.group.StandbyServer;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.plan.Planner;
import io.quorate.coordinator.state.CoordinatorDirectory;
import io.quorate.coordinator.store.StoreKey;
import io.quorate.coordinator.store.etcd.ControlKeys;
import io.quorate.coordinator.store.etcd.EtcdDocuments;
import io.quorate.coordinator.store.etcd.EtcdStore;
import io.quorate.coordinator.store.etcd.Installation;
import io.quorate.coordinator.store.etcd.Term;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one of several coordinators. While its {@link Candidate} has a term, a whole {@link
 * Coordinator} runs; otherwise only a {@link StandbyServer}. Nothing in memory survives the end of
 * a term, so a failover is the same as a restart.
 */
final class GroupMember implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration REFRESH = Duration.ofSeconds(2);

  private final CoordinatorSetup setup;
  private final StoreSettings settings;
  private final Candidate.Self self;
  private final int copies;
  private final DirectoryLock lock;
  private final LocalFiles files;
  private final StoreConnection connection;
  private final EtcdStore store;
  private final Candidate candidate;
  private final Isolation isolation = new Isolation(System::nanoTime);

  /** This thread changes the role, and is the only one that uses the fields below. */
  private final ScheduledExecutorService roles =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("roles").factory());

  private Optional<Active> active = Optional.empty();
  private Optional<Standby> standby = Optional.empty();
  private Optional<Authorities> authorities = Optional.empty();
  private Optional<ControlKeys> refreshedAt = Optional.empty();
  private Optional<StoreAccess> followed = Optional.empty();

  private record Active(ActiveRole role, Coordinator coordinator) {}

  /**
   * @param certificates all that its TLS options contain
   */
  private record Standby(StandbyServer server, List<X509Certificate> certificates) {}

  private GroupMember(CoordinatorSetup setup, StoreSettings settings) throws IOException {
    this.setup = setup;
    this.settings = settings;
    this.self =
        new Candidate.Self(
            setup.addressInGroup(),
            CoordinatorMain.VERSION,
            settings.data().storeFile().installation());
    this.copies = settings.copies();
    StoreKey key = StoreKey.read(settings.keyFile());
    StoreAccess access = settings.access();
    this.lock = settings.data().lock();
    this.files = LocalFiles.open(setup.data(), setup.snapshots());
    this.connection = new StoreConnection(access);
    this.store = new EtcdStore(connection.keys(), key, System::nanoTime);
    this.candidate = new Candidate(store, self);
  }

  /**
   * Refuses a store that does not fit. But it starts if the store does not answer, as after a power
   * failure.
   */
  static GroupMember start(CoordinatorSetup setup, StoreSettings settings) throws IOException {
    GroupMember member = new GroupMember(setup, settings);
    try {
      member.checkStore();
      member.keepFilesOfFormerInstallation();
    } catch (IOException | RuntimeException e) {
      member.close();
      throw e;
    }
    member.removeReadableNames();
    loadSlowClasses();
    member.candidate.start();
    Repeated.on(member.roles, PAUSE, "change the role", member::takeRole);
    Repeated.on(member.roles, REFRESH, "store the access to the store", member::followStore);
    Repeated.on(member.roles, REFRESH, "read the authorities", member::readAuthorities);
    Repeated.on(member.roles, REFRESH, "count the agents", member::stepDownIfIsolated);
    return member;
  }

  /** Otherwise this would take a part of the time for a failover. */
  private static void loadSlowClasses() {
    try {
      for (Class<?> slow :
          List.of(WireMapper.class, AgentMessages.class, ApiJson.class, Planner.class)) {
        MethodHandles.lookup().ensureInitialized(slow);
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("these classes are public", e);
    }
  }

  private void checkStore() throws IOException {
    try {
      self.requireFits(store.control());
      settings
          .data()
          .deleteSourceOf(
              self.installation()); // the migration may have been killed just before this
    } catch (QuorateException e) {
      if (e.problem().code() != Code.Q1315) {
        throw e;
      }
    }
  }

  /**
   * A restored store does not know the newest snapshots, and this machine may have their only copy.
   */
  private void keepFilesOfFormerInstallation() throws IOException {
    if (settings.data().lastServedOtherThan(self.installation())) {
      files.keepUnlisted(Set.of()).stream()
          .findAny()
          .ifPresent(
              file ->
                  LOG.warn(
                      "the store was replaced; the earlier snapshots stay in {} until you delete them",
                      file.getParent()));
    }
    settings.data().serves(self.installation());
  }

  private void takeRole() {
    candidate.confirmReady();
    if (active.filter(it -> !it.role().term().holds()).isPresent()) {
      LOG.warn("this coordinator is no longer active");
      closeRole();
      removeReadableNames();
    }
    Optional<Term> term = candidate.term();
    if (active.isEmpty() && authorities.isEmpty()) {
      readAuthorities();
    }
    if (active.isEmpty() && term.isPresent()) {
      becomeActive(new ActiveRole(term.get(), self.address(), store.key(), files, copies));
    } else if (active.isEmpty() && standby.isEmpty()) {
      authorities.ifPresent(this::standBy);
    }
  }

  private void becomeActive(ActiveRole role) {
    try {
      closeRole();
      active = Optional.of(new Active(role, Coordinator.start(setup, Optional.of(role))));
      isolation.termBegins();
      LOG.info("this coordinator is active, and listening on {}", self.address());
    } finally {
      if (active.isEmpty()) {
        candidate.stepDown();
      }
    }
  }

  /**
   * Starts the server for the standby role, or starts it again if its certificates have changed.
   */
  private void standBy(Authorities present) {
    Credentials own = present.coordinator(setup.names());
    List<X509Certificate> certificates =
        Stream.concat(own.chain().stream(), present.clientAuthorities().stream()).toList();
    if (standby.filter(it -> it.certificates().equals(certificates)).isEmpty()) {
      closeRole();
      HttpServerOptions options =
          TlsOptions.server(own, present.clientAuthorities())
              .setHost(setup.host())
              .setPort(setup.port());
      standby =
          Optional.of(
              new Standby(
                  new StandbyServer(options, files, store.key(), candidate::redirection),
                  certificates));
    }
  }

  /**
   * Reads only if the store has answered since the last time, because a read that fails takes long.
   */
  private void readAuthorities() {
    Optional<ControlKeys> seen = candidate.seen();
    if (active.isEmpty() && seen.isPresent() && !seen.equals(refreshedAt)) {
      refreshedAt = seen;
      authorities =
          Optional.of(setup.authoritiesIn(store.documentsAt(seen.get(), EtcdDocuments.PKI)));
      if (standby.isPresent()) {
        standBy(authorities.get());
      }
    }
  }

  private void followStore() throws IOException {
    Optional<StoreAccess> present =
        settings
            .configuredAccess()
            .or(
                () ->
                    candidate
                        .seen()
                        .flatMap(seen -> self.requireFits(seen).managed())
                        .map(Installation.Managed::access));
    if (present.isPresent()) {
      connection.use(present.get());
      CoordinatorDirectory.StoreFile saved = settings.data().storeFile();
      // Another installation: the owner has copied a new file here, for the next start.
      if (saved.installation().equals(self.installation()) && !present.equals(followed)) {
        settings
            .data()
            .save(new CoordinatorDirectory.StoreFile(self.installation(), present.get()));
        followed = present;
      }
    }
  }

  private void stepDownIfIsolated() {
    active.ifPresent(
        it -> {
          List<Boolean> hosts = it.coordinator().hostsConnected();
          int connected = Collections.frequency(hosts, true);
          if (isolation.mustStepDown(connected, hosts.size(), !it.role().standbys().isEmpty())) {
            LOG.warn(
                "only {} of {} agents reach this coordinator, so it lets another one try",
                connected,
                hosts.size());
            candidate.stepDown();
          }
        });
  }

  private void removeReadableNames() {
    try {
      files.removeReadableNames();
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "the names of snapshots in {} cannot be removed: {}", files.snapshots(), e.toString());
    }
  }

  private void closeRole() {
    active.ifPresent(it -> CloseDeadline.run(it.coordinator()::close));
    standby.ifPresent(it -> CloseDeadline.run(it.server()::close));
    active = Optional.empty();
    standby = Optional.empty();
  }

  @Override
  public void close() {
    try (lock;
        connection;
        candidate) {
      roles.close();
      closeRole();
    }
  }
}
