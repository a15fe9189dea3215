package io.quorate.lab.sim;

import io.quorate.common.model.HostConfig;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.coordinator.etcd.model.ModelProcess;
import java.time.Duration;
import java.time.Instant;

/**
 * Simulates a host. The content of its disk survives every fault, but its agent and its processes
 * do not.
 */
final class SimHost {
  private static final Duration REPORT = Duration.ofSeconds(1);

  private final World world;
  private final HostName name;
  private final String address;
  private final SimAgent agent;
  private boolean up = true;
  private boolean lost;
  private boolean agentUp = true;
  private boolean slow;
  private int lives;
  private int boots;
  private Instant booted = Instant.MIN;

  SimHost(World world, HostName name, String address) {
    this.world = world;
    this.name = name;
    this.address = address;
    this.agent = new SimAgent(world, this);
    agent.start();
    reportLater();
  }

  HostName name() {
    return name;
  }

  String address() {
    return address;
  }

  boolean up() {
    return up;
  }

  boolean agentUp() {
    return agentUp;
  }

  SimAgent agent() {
    return agent;
  }

  /**
   * Checks whether this process may be stopped. This depends on the configuration that the agent
   * follows.
   */
  void aboutToStop(ModelProcess process) {
    agent.wanted().ifPresent(wanted -> world.checks().beforeStop(this, wanted, process));
  }

  /** Checks whether etcd may be started with this data. */
  void aboutToStart(String data, boolean forced) {
    world.checks().beforeStart(this, new SimStart(data, forced, agent.dataSetAside()));
  }

  /** The factor by which all work with the disk is slower than usual. */
  int slowness() {
    return slow ? 10 : 1;
  }

  void setSlow(boolean slow) {
    this.slow = slow;
  }

  // ---- what befalls it ----

  void killAgent() {
    if (up && agentUp) {
      world.say("%s: agent dies".formatted(name));
      agentUp = false;
      agent.die();
      int life = ++lives;
      world
          .time()
          .after(Duration.ofMillis(100 + world.random().nextInt(10_000)), () -> startAgent(life));
    }
  }

  private void startAgent(int life) {
    if (up && !agentUp && life == lives) {
      world.say("%s: agent starts".formatted(name));
      agentUp = true;
      agent.start();
      reportLater();
    }
  }

  void losePower() {
    if (up) {
      world.say("%s: power lost".formatted(name));
      up = false;
      agentUp = false;
      lives++;
      agent.die();
      agent.losePower();
    }
  }

  /** Switches the host off. It starts again only with {@link #comeBack}. */
  void loseForGood() {
    losePower();
    lost = true;
  }

  /** Starts a lost host again, with everything that was on its disk. */
  void comeBack() {
    if (lost) {
      lost = false;
      boot();
    }
  }

  boolean lost() {
    return lost;
  }

  /** The number of times that the host has booted. */
  int boots() {
    return boots;
  }

  /** When the host last booted. If it never did, this is a time long ago. */
  Instant booted() {
    return booted;
  }

  void boot() {
    if (!up && !lost) {
      world.say("%s: boots".formatted(name));
      up = true;
      boots++;
      booted = world.time().instant();
      agent.boot();
      startAgent(lives);
    }
  }

  /**
   * Ends the faults of this host, and starts its agent if it is not running. A lost host remains
   * lost.
   */
  void settle() {
    boot();
    slow = false;
    agent.formerUnit().ifPresent(SimFormerUnit::startIfFailed);
    if (up && !agentUp) {
      startAgent(lives);
    }
  }

  // ---- the line ----

  void receive(HostConfig document) {
    if (agentUp) {
      agent.applyHostConfig(document);
    }
  }

  void receive(Operation operation) {
    if (agentUp) {
      agent.runOperation(operation);
    }
  }

  /**
   * Sends a report to the coordinator. This happens after each change, and once a second in any
   * case.
   */
  void report() {
    if (agentUp) {
      if (agent.waitsForCoordinator()) {
        world.toCoordinator(this, link -> link.greeted(name));
      }
      var report = agent.report();
      world.toCoordinator(this, link -> link.reported(name, report));
    }
  }

  private void reportLater() {
    int life = lives;
    world
        .time()
        .after(
            REPORT,
            () -> {
              if (agentUp && life == lives) {
                report();
                reportLater();
              }
            });
  }
}
