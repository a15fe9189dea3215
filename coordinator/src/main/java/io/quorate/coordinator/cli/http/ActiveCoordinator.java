package io.quorate.coordinator.cli.http;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.coordinator.apiv1.ErrorView;
import io.quorate.coordinator.apiv1.codec.ApiJson;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Sends each request to the coordinator that is active.
 *
 * <ol>
 *   <li>If a coordinator cannot be reached or is on standby, the next one is asked.
 *   <li>A request that may have changed something is never sent again.
 *   <li>If coordinators answer but none is active, a failover is probably under way. The search is
 *       repeated for some time.
 * </ol>
 */
public final class ActiveCoordinator implements AutoCloseable {
  private static final Duration FAILOVER = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(300);

  private final KnownCoordinators known;
  private final SSLContext tls;
  private final Consumer<String> notices;
  private final Map<Address, HttpsClient> clients = new HashMap<>();
  private Optional<Address> active = Optional.empty();
  private boolean mayHaveChanged;

  public ActiveCoordinator(KnownCoordinators known, SSLContext tls, Consumer<String> notices) {
    this.known = known;
    this.tls = tls;
    this.notices = notices;
  }

  /**
   * @param request sends the request to one coordinator
   */
  public Reply send(Function<HttpsClient, Reply> request, Duration deadline) {
    long end = System.nanoTime() + Math.min(deadline.toNanos(), FAILOVER.toNanos());
    boolean isWaiting = false;
    while (true) {
      Map<Address, Problem> refusals = new LinkedHashMap<>();
      for (Optional<Address> next = untried(refusals); next.isPresent(); next = untried(refusals)) {
        Optional<Reply> reply = attempt(next.get(), request, refusals);
        if (reply.isPresent()) {
          return reply.get();
        }
      }
      boolean someAnswer = refusals.values().stream().anyMatch(it -> it.code() == Code.Q1325);
      if (!(someAnswer || isWaiting) || System.nanoTime() - end > 0) {
        throw summary(refusals).asException();
      }
      if (!isWaiting) {
        notices.accept("No active coordinator answers; waiting for a failover.");
        isWaiting = true;
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private Optional<Address> untried(Map<Address, Problem> refusals) {
    return Stream.concat(active.stream(), known.all().stream())
        .filter(it -> !refusals.containsKey(it))
        .findFirst()
        .filter(
            it -> refusals.size() < 3 * CoordinatorAddresses.MOST); // each answer can name new ones
  }

  private Optional<Reply> attempt(
      Address address, Function<HttpsClient, Reply> request, Map<Address, Problem> refusals) {
    HttpsClient client = clients.computeIfAbsent(address, it -> new HttpsClient(it, tls));
    active = Optional.empty();
    Reply reply;
    try {
      reply = request.apply(client);
    } catch (QuorateException e) {
      if (client.mayHaveChanged()) {
        mayHaveChanged = true;
        throw e;
      }
      refusals.put(address, e.problem());
      return Optional.empty();
    }
    List<String> told = CoordinatorAddresses.parse(reply.coordinators());
    if (!told.isEmpty()) {
      known.learn(told);
    }
    if (reply.status() == CoordinatorAddresses.NOT_ACTIVE) {
      client.close();
      refusals.put(
          address,
          Problem.of(
              Code.Q1325,
              address
                  + " answers: "
                  + ApiJson.readAnswer(reply.body(), ErrorView.class).sentence()));
      return Optional.empty();
    }
    mayHaveChanged |= client.mayHaveChanged();
    active = Optional.of(address);
    return Optional.of(reply);
  }

  private static Problem summary(Map<Address, Problem> refusals) {
    Collection<Problem> all = refusals.values();
    if (all.stream().noneMatch(it -> it.code() == Code.Q1325)) {
      Optional<Problem> telling =
          all.stream().filter(it -> all.size() == 1 || it.code() != Code.Q1401).findFirst();
      if (telling.isPresent()) {
        return telling.get();
      }
    }
    return new Problem(
        Code.Q1401,
        "no active coordinator can be reached",
        all.stream().map(Problem::sentence).toList(),
        "",
        List.of("journalctl -u quorate-coordinator    (on their machines)"));
  }

  /** True if a request was sent that may have changed something. */
  public boolean mayHaveChanged() {
    return mayHaveChanged;
  }

  @Override
  public void close() {
    clients.values().forEach(HttpsClient::close);
  }
}
