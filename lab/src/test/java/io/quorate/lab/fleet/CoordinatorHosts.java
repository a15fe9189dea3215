package io.quorate.lab.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.lab.LabHost;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Coordinators that run under systemd on hosts of the lab, set up as docs/several-coordinators.md
 * says.
 */
record CoordinatorHosts(LabFleet fleet, List<LabHost> hosts) {
  static final String DATA = "/var/lib/quorate-coordinator";
  private static final String UNIT = "quorate-coordinator.service";
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  static String address(LabHost host) {
    return host.address() + ":7443";
  }

  void add(LabHost host) throws IOException {
    fleet.quorate("coordinator", "add", address(host)).orThrow();
    for (String file : List.of("store.json", "store.key")) {
      host.write(DATA + "/" + file, Files.readString(fleet.coordinator().data().resolve(file)));
    }
    shell(host, "chown -R quorate: %1$s; chmod -R go= %1$s".formatted(DATA));
    host.write("/etc/quorate/coordinator.yaml", "advertise: %s\n".formatted(address(host)));
    systemctl(host, "enable --now");
    shell(host, "sync");
  }

  static void configure(LabHost host, String name, String setting) {
    host.write(
        "/etc/systemd/system/%s.d/%s.conf".formatted(UNIT, name), "[Service]\n" + setting + "\n");
    shell(host, "systemctl daemon-reload");
  }

  static void systemctl(LabHost host, String words) {
    shell(host, "systemctl %s %s".formatted(words, UNIT));
  }

  static void command(LabHost host, String words) {
    System.out.println(
        shell(
            host,
            "runuser -u quorate -- quorate-coordinator %s --config /etc/quorate/coordinator.yaml"
                .formatted(words)));
  }

  static String shell(LabHost host, String script) {
    return host.run("sh", "-ec", script).orThrow();
  }

  /** Asks the coordinators themselves, as a load balancer would. */
  List<LabHost> activeAmong(List<LabHost> asked) {
    return asked.stream()
        .filter(
            host ->
                fleet
                    .lab()
                    .run(
                        PATIENCE,
                        "curl",
                        "-fsk",
                        "--noproxy",
                        "*",
                        "-m",
                        "3",
                        "https://%s/healthz".formatted(address(host)))
                    .succeeded())
        .toList();
  }

  /**
   * When this coordinator last began to serve. A busy machine delays a test's own requests too much
   * to measure that.
   */
  static Instant activeSince(LabHost host) {
    String line =
        shell(
                host,
                "echo 0 never; journalctl -b -o short-unix -u %s | grep 'is active, and listening' || :"
                    .formatted(UNIT))
            .lines()
            .toList()
            .getLast();
    return Instant.ofEpochMilli(
        (long) (1000 * Double.parseDouble(line.substring(0, line.indexOf(' ')))));
  }

  List<LabHost> others(LabHost host) {
    return hosts.stream().filter(other -> !other.equals(host)).toList();
  }

  /**
   * Waits until one is active, the others are on standby, and all agents are connected. Returns the
   * active one.
   */
  LabHost awaitCalm() {
    await(
        "all coordinators run",
        () ->
            fleet
                    .quorate("coordinator", "list")
                    .out()
                    .lines()
                    .filter(line -> line.matches(".* (active|standby) .*"))
                    .count()
                == hosts.size());
    fleet.awaitConnected(fleet.lab().hosts());
    List<LabHost> active = activeAmong(hosts);
    assertEquals(1, active.size(), this::logs);
    return active.getFirst();
  }

  void await(String what, BooleanSupplier condition) {
    Await.until(what, PATIENCE, condition, this::logs);
  }

  String logs() {
    return hosts.stream()
        .map(host -> host.run("journalctl", "--no-pager", "-n", "40", "-u", UNIT).out())
        .collect(Collectors.joining("\n"));
  }
}
