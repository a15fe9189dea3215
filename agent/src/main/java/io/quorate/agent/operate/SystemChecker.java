package io.quorate.agent.operate;

import io.quorate.agent.host.Host;
import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.common.error.Code;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.HostCheck;
import io.quorate.common.model.OperationOutcome.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks what etcd needs from the operating system. These checks only warn: etcd can run in spite
 * of each of them, and they cannot always know. For example, a firewall may well allow etcd's
 * ports.
 */
final class SystemChecker {
  private static final Duration COMMAND = Duration.ofSeconds(3);
  private static final Duration SYNCING = Duration.ofSeconds(1);
  private static final int SYNCS = 200;

  /** From etcd's FAQ. */
  private static final long SLOW_SYNC_MICROS = 10_000;

  /** The kernel keeps a part for itself, so a machine with 2 GiB has a little less. */
  private static final long LEAST_MEMORY_MIB = 1_800;

  private static final List<String> FIREWALLS =
      List.of("firewalld", "ufw", "nftables", "iptables", "netfilter-persistent");

  private final Host host;
  private final Disks disks;
  private final boolean usesSystemd;
  private final List<HostCheck> checks = new ArrayList<>();

  SystemChecker(Host host, Disks disks, boolean usesSystemd) {
    this.host = host;
    this.disks = disks;
    this.usesSystemd = usesSystemd;
  }

  OperationOutcome.CheckedHost perform(Operation.InspectHost task, Optional<Path> directory) {
    clock();
    directory.ifPresent(this::syncs);
    if (usesSystemd) {
      firewalls();
      otherEtcds();
    }
    securityModules();
    openFiles(task.openFiles());
    memory();
    return new OperationOutcome.CheckedHost(checks);
  }

  private void clock() {
    String answer = output("timedatectl", "show", "--value", "--property=NTPSynchronized").strip();
    add(
        "clock.sync",
        answer.equals("yes"),
        Code.Q2109,
        switch (answer) {
          case "yes" -> "the clock is synchronised";
          case "no" -> "the clock is not synchronised";
          default -> "timedatectl does not say whether the clock is synchronised";
        });
  }

  private void syncs(Path directory) {
    try {
      HostReport.Fsync syncs = disks.measure(directory, SYNCS, SYNCING);
      add(
          "disk.fsync",
          syncs.p99Micros() <= SLOW_SYNC_MICROS,
          Code.Q2106,
          String.format(
              Locale.ROOT,
              "p99 of %d syncs at %s is %.1f ms; etcd recommends at most %d ms",
              syncs.samples(),
              directory,
              syncs.p99Micros() / 1000.0,
              SLOW_SYNC_MICROS / 1000));
    } catch (IOException e) {
      add("disk.fsync", false, Code.Q2020, "syncs cannot be measured: " + e.getMessage());
    }
  }

  private void firewalls() {
    List<String> states =
        output(
                Stream.concat(Stream.of("systemctl", "is-active"), FIREWALLS.stream())
                    .toArray(String[]::new))
            .lines()
            .toList();
    List<String> active =
        IntStream.range(0, Math.min(states.size(), FIREWALLS.size()))
            .filter(i -> states.get(i).equals("active"))
            .mapToObj(FIREWALLS::get)
            .toList();
    add(
        "firewall",
        active.isEmpty(),
        Code.Q2036,
        active.isEmpty()
            ? "no firewall service is active"
            : "active: " + String.join(", ", active));
  }

  /** Such a service can take the ports at the next boot, even if it does not run now. */
  private void otherEtcds() {
    List<String> units =
        Stream.of(
                output(
                    "systemctl",
                    "list-unit-files",
                    "--no-legend",
                    "--state=enabled",
                    "etcd*.service"),
                output(
                    "systemctl",
                    "list-units",
                    "--no-legend",
                    "--plain",
                    "--state=active,activating",
                    "etcd*.service"))
            .flatMap(String::lines)
            .map(line -> line.strip().replaceAll("\\s.*", ""))
            .filter(unit -> unit.startsWith("etcd") && !unit.startsWith("etcd@"))
            .distinct()
            .toList();
    add(
        "etcd.services",
        units.isEmpty(),
        Code.Q2036,
        units.isEmpty()
            ? "no other etcd service"
            : "enabled or running: " + String.join(", ", units));
  }

  private void securityModules() {
    boolean enforces = text("/sys/fs/selinux/enforce").startsWith("1");
    add(
        "selinux",
        !enforces,
        Code.Q2036,
        enforces ? "SELinux is enforcing" : "SELinux is not enforcing");
    List<String> profiles =
        text("/sys/kernel/security/apparmor/profiles")
            .lines()
            .filter(line -> line.contains("etcd") && line.endsWith("(enforce)"))
            .toList();
    add(
        "apparmor",
        profiles.isEmpty(),
        Code.Q2036,
        profiles.isEmpty()
            ? "no profile for etcd is enforced"
            : "AppArmor has the profile " + String.join(", ", profiles));
  }

  /**
   * systemd can raise the limit up to that of the kernel. A supervised etcd inherits the agent's.
   */
  private void openFiles(long wanted) {
    long most =
        usesSystemd
            ? number(text("/proc/sys/fs/nr_open"), "(\\d{1,18})")
            : number(
                text("/proc/%d/limits".formatted(ProcessHandle.current().pid())),
                "Max open files +\\d+ +(\\d{1,18})");
    add(
        "limit.files",
        most >= wanted,
        Code.Q2036,
        "etcd is to get %d open files, and the host allows %d".formatted(wanted, most));
  }

  private void memory() {
    String facts = text("/proc/meminfo");
    long total = number(facts, "MemTotal: +(\\d{1,18})") >> 10;
    long available = number(facts, "MemAvailable: +(\\d{1,18})") >> 10;
    long swap = number(facts, "SwapTotal: +(\\d{1,18})") >> 10;
    add(
        "memory",
        total >= LEAST_MEMORY_MIB && available >= total / 10,
        Code.Q2036,
        "%d of %d MiB are available".formatted(available, total));
    add(
        "memory.swap",
        swap == 0,
        Code.Q2036,
        swap == 0 ? "no swap" : "%d MiB of swap".formatted(swap));
  }

  private void add(String name, boolean isGood, Code code, String detail) {
    checks.add(
        new HostCheck(
            name,
            isGood ? Verdict.PASS : Verdict.WARN,
            Optional.of(code).filter(it -> !isGood),
            detail));
  }

  /** Returns 0 if the text does not contain the number. */
  private static long number(String text, String pattern) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  /** Empty if the host does not have this file, or the agent may not read it. */
  private String text(String file) {
    try {
      return host.text(Path.of(file)).orElse("");
    } catch (IOException e) {
      return "";
    }
  }

  /** Empty if the host does not have this program. */
  private String output(String... command) {
    try {
      return host.run(Command.of(COMMAND, command)).output();
    } catch (IOException e) {
      return "";
    }
  }
}
