package io.quorate.lab.sim;

import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.store.SentOperations;
import io.quorate.coordinator.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Connects one coordinator to all agents, over a network that loses, delays, reorders and repeats
 * messages. It replaces lost messages like the real connection: if a report shows that a host has
 * an older configuration, the host is sent the newest one. Open operations are also sent again.
 */
final class SimAgentConnections implements Agents {
  private static final HostFacts FACTS =
      new HostFacts("Linux", "6", "amd64", 2, 1L << 32, "simulated", java.util.List.of());
  private static final Duration SILENCE = Duration.ofSeconds(5);
  private static final Duration AGAIN = Duration.ofSeconds(3);

  private final World world;
  private final Store store;
  private final long epoch;
  private final Runnable wake;
  private final Consumer<OperationOutcome> onOutcome;
  private final Map<HostName, Heard> heard = new TreeMap<>();
  private boolean dead;

  /**
   * The last report of a host.
   *
   * @param at when it arrived
   * @param resent when the host was last sent its open operations again
   * @param since when the host began to report without a gap
   */
  private record Heard(Instant at, HostReport report, Instant resent, Instant since) {
    boolean goesOn(Instant now) {
      return Duration.between(at, now).compareTo(SILENCE) <= 0;
    }
  }

  SimAgentConnections(
      World world, Store store, long epoch, Runnable wake, Consumer<OperationOutcome> onOutcome) {
    this.world = world;
    this.store = store;
    this.epoch = epoch;
    this.wake = wake;
    this.onOutcome = onOutcome;
  }

  /** Must be called when the coordinator dies. Messages that it has already sent still arrive. */
  void die() {
    dead = true;
  }

  @Override
  public Optional<LastContact> seen(HostName host) {
    Heard last = heard.get(host);
    if (last == null) {
      return Optional.empty();
    }
    boolean connected = last.goesOn(world.time().instant());
    return Optional.of(
        new LastContact(
            connected,
            last.at,
            Instant.EPOCH,
            "",
            "sim",
            FACTS,
            0,
            Instant.MAX,
            Optional.of(believed(host, last.report))));
  }

  /** Returns since when the host has reported without a gap. Empty if it does not report now. */
  Optional<Instant> heardSince(HostName host) {
    return Optional.ofNullable(heard.get(host))
        .filter(last -> last.goesOn(world.time().instant()))
        .map(Heard::since);
  }

  private HostReport believed(HostName host, HostReport report) {
    if (!world.plant().blindToHosts()) {
      return report;
    }
    return new HostReport(
        report.sequence(),
        report.clock(),
        report.epoch(),
        Long.MAX_VALUE,
        store.hostConfigs().current(host, epoch).members().stream()
            .map(document -> FalsifiedViews.done(document, report, world.time().instant()))
            .toList(),
        report.disks(),
        report.load(),
        report.releases(),
        report.healthyClusters());
  }

  @Override
  public void push(HostName host) {
    var document = store.hostConfigs().current(host, epoch);
    world.toHost(host, machine -> machine.receive(document));
  }

  @Override
  public void send(HostName host, Operation operation) {
    world.toHost(host, machine -> machine.receive(operation));
  }

  // ---- from the agents ----

  /** Sends the newest configuration to a host that has connected. */
  void greeted(HostName host) {
    if (!dead) {
      push(host);
    }
  }

  void reported(HostName host, HostReport report) {
    if (dead) {
      return;
    }
    Instant now = world.time().instant();
    Heard before = heard.get(host);
    // A connection delivers messages in order. So a late report belongs to a connection that is
    // closed.
    if (before != null && before.report.sequence() >= report.sequence()) {
      return;
    }
    Instant resent = before == null ? Instant.EPOCH : before.resent;
    boolean again = !resent.plus(AGAIN).isAfter(now);
    Instant since = before != null && before.goesOn(now) ? before.since : now;
    heard.put(host, new Heard(now, report, again ? now : resent, since));
    if (again) {
      resend(host, report);
    }
    if (before == null || !same(before.report, report)) {
      wake.run();
    }
  }

  private void resend(HostName host, HostReport report) {
    if (report.generation() < store.hostConfigs().current(host, epoch).generation()
        || report.epoch() < epoch) {
      push(host);
    }
    for (SentOperations.Sent sent : store.operations().open(host)) {
      send(host, sent.operation());
    }
  }

  private static boolean same(HostReport one, HostReport other) {
    return one.generation() == other.generation() && one.members().equals(other.members());
  }

  void finished(OperationOutcome outcome) {
    if (!dead && store.operations().finish(outcome, world.time().instant())) {
      onOutcome.accept(outcome);
      wake.run();
    }
  }
}
