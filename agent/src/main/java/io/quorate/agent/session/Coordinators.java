package io.quorate.agent.session;

import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.tls.TlsOptions;
import io.quorate.common.wire.IdentityWire;
import io.quorate.common.wire.v1.AgentServiceGrpcClient;
import io.quorate.common.wire.v1.RenewReply;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.security.KeyPair;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the addresses of the coordinators and the identity with which the agent calls them. Every
 * call must ask for the {@link #route} again, so that no call uses the old certificate after a
 * renewal.
 */
public final class Coordinators implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinators.class);

  private final Vertx vertx;
  private final IdentityFiles files;
  private final List<Endpoint> given;
  private final Set<Endpoint> tried = new HashSet<>();
  private List<Endpoint> learned;
  private String lastTold = "";
  private Identity identity;
  private CoordinatorClient client;
  private Endpoint current;

  /**
   * Creates the object without connecting to a coordinator.
   *
   * @param configured the coordinators in the agent's configuration; if there are none, those that
   *     were given when this host joined are used
   */
  public Coordinators(
      Vertx vertx, IdentityFiles files, Identity identity, List<Endpoint> configured) {
    this.vertx = vertx;
    this.files = files;
    this.given = configured.isEmpty() ? files.coordinators() : List.copyOf(configured);
    this.learned = endpoints(files.learnedCoordinators());
    this.current =
        all().stream()
            .findFirst()
            .orElseGet(() -> Endpoint.parse("no-coordinator-configured.invalid"));
    this.identity = identity;
    this.client = client(vertx, identity);
  }

  /** The next coordinator to call, and the client with the agent's present identity. */
  record Route(CoordinatorClient client, Endpoint endpoint) {}

  synchronized Route route() {
    return new Route(client, current);
  }

  /** Chooses the next coordinator, because the current one failed or refused the agent. */
  synchronized void next() {
    tried.add(current);
    if (tried.containsAll(all())) {
      tried.retainAll(Set.of(current));
    }
    current = all().stream().filter(it -> !tried.contains(it)).findFirst().orElse(current);
  }

  /**
   * The given addresses stay in use, because this host may reach a coordinator only by one of them.
   */
  private List<Endpoint> all() {
    return Stream.concat(learned.stream(), given.stream()).distinct().toList();
  }

  synchronized int count() {
    return Math.max(1, all().size());
  }

  /**
   * Takes the addresses that a coordinator has sent, the active one first. Returns true if they are
   * new.
   */
  synchronized boolean learn(String addresses) {
    if (addresses.equals(lastTold)) {
      return false; // each ping repeats them
    }
    lastTold = addresses;
    List<Endpoint> told = endpoints(addresses);
    boolean isNew = !told.isEmpty() && !told.equals(learned);
    if (isNew) {
      learned = told;
      tried.remove(told.getFirst());
    }
    return isNew;
  }

  /**
   * Must be called when a coordinator has accepted the agent. The next search then asks all others
   * before this one.
   */
  synchronized void found() {
    tried.clear();
  }

  /** Blocks. */
  void saveLearned() {
    String addresses;
    synchronized (this) {
      addresses = learned.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    }
    try {
      files.saveLearnedCoordinators(addresses);
    } catch (IOException e) {
      LOG.warn("the addresses of the coordinators cannot be stored: {}", e.toString());
    }
  }

  private static List<Endpoint> endpoints(String addresses) {
    return CoordinatorAddresses.parse(addresses).stream().map(Endpoint::parse).toList();
  }

  public synchronized Identity identity() {
    return identity;
  }

  /** Replaces the agent's key and certificate durably. Blocks. */
  void renew() throws IOException {
    KeyPair keys = files.pendingKey();
    Route route = route();
    RenewReply reply =
        BlockingWait.on(
            route
                .client()
                .unary(
                    route.endpoint(),
                    AgentServiceGrpcClient.Renew,
                    IdentityWire.renewal(CertificateRequest.make(keys))),
            CoordinatorClient.TIMEOUT.multipliedBy(2));
    Identity renewed =
        HostJoiner.identity(keys, () -> IdentityWire.fromWire(reply), Optional.empty());
    files.save(renewed);
    CoordinatorClient old;
    synchronized (this) {
      old = client;
      identity = renewed;
      client = client(vertx, renewed);
    }
    old.close();
  }

  private static CoordinatorClient client(Vertx vertx, Identity identity) {
    return new CoordinatorClient(
        vertx, Optional.of(identity.own()), TlsOptions.authorities(identity.authorities()));
  }

  @Override
  public synchronized void close() {
    client.close();
  }
}
