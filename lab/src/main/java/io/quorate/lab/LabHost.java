package io.quorate.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * One host of a lab. It has systemd as PID 1 and its own IP address. Tests can cut its network and
 * its power.
 */
public final class LabHost {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Lab lab;
  private final int number;

  LabHost(Lab lab, int number) {
    this.lab = lab;
    this.number = number;
  }

  public String name() {
    return "h" + number;
  }

  public String address() {
    return "10.77.0." + (10 + number);
  }

  /** Runs a command on the host as root. */
  public CommandOutcome run(String... command) {
    return run(PATIENCE, command);
  }

  public CommandOutcome run(Duration limit, String... command) {
    return lab.script(
        limit,
        "shell",
        Stream.concat(Stream.of(name()), Stream.of(command)).toArray(String[]::new));
  }

  /**
   * Returns the path of a host's file on this machine. {@code path} must be absolute, and not under
   * /run or /tmp.
   */
  public Path file(String path) {
    return lab.directory().resolve(name()).resolve("root").resolve(path.substring(1));
  }

  /** Writes a file on the host. It belongs to root, and everybody can read it. */
  public void write(String path, String content) {
    try {
      Path file = file(path);
      Files.createDirectories(file.getParent());
      Files.writeString(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Simulates a power loss: all processes end at once. */
  public void kill() {
    script("kill");
  }

  /** Shuts the host down properly. */
  public void poweroff() {
    script("poweroff");
  }

  /** Switches the host on, and waits until it has booted. */
  public void boot() {
    script("boot");
  }

  /** Disconnects the host from the network. */
  public void cut() {
    script("cut");
  }

  /** Drops all packets between this host and another one. */
  public void cutFrom(LabHost other) {
    script("cut", other.name());
  }

  /**
   * Drops all packets between this host and the coordinator. The other hosts can still reach it.
   */
  public void cutFromSwitch() {
    script("cut", "switch");
  }

  /**
   * Drops packets in one direction: those that arrive here and match this expression of nftables.
   */
  public void dropIncoming(String match) {
    script("cut", "--incoming", match);
  }

  /** Undoes all cuts of this host's network. */
  public void heal() {
    script("heal");
  }

  private void script(String script, String... more) {
    lab.script(
            PATIENCE,
            script,
            Stream.concat(Stream.of(name()), Stream.of(more)).toArray(String[]::new))
        .orThrow();
  }

  @Override
  public String toString() {
    return name();
  }
}
