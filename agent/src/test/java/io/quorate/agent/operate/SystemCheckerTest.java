package io.quorate.agent.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.agent.host.Access;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.MemoryHost;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome.HostCheck;
import io.quorate.common.model.OperationOutcome.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SystemCheckerTest {
  private final MemoryHost host = new MemoryHost(InstantSource.system());

  private void write(String file, String text) throws IOException {
    host.makeDirectory(Objects.requireNonNull(Path.of(file).getParent()), Access.PUBLIC_DIRECTORY);
    host.write(Path.of(file), text.getBytes(UTF_8), Access.PUBLIC);
  }

  private void answer(String program, Function<String, String> output) {
    var unused =
        host.withProgram(
            program,
            command -> new CommandResult(0, output.apply(command.arguments().get(1)), "", false));
  }

  private List<String> warnings(Optional<Path> directory) {
    return new SystemChecker(host, new FixedDisks(), true)
        .perform(new Operation.InspectHost(Optional.empty(), 65_536), directory).checks().stream()
            .filter(check -> check.verdict() == Verdict.WARN)
            .map(HostCheck::detail)
            .toList();
  }

  @Test
  void aWellPreparedHostHasNoWarnings() throws IOException {
    write("/proc/sys/fs/nr_open", "1048576\n");
    write("/proc/meminfo", "MemTotal:  8000000 kB\nMemAvailable:  7000000 kB\nSwapTotal:  0 kB\n");
    write("/sys/kernel/security/apparmor/profiles", "man (enforce)\netcd (complain)\n");
    answer("timedatectl", verb -> "yes\n");
    answer(
        "systemctl",
        verb ->
            verb.equals("is-active")
                ? "inactive\n".repeat(5)
                : "etcd@prod.service loaded active\n");

    assertEquals(List.of(), warnings(Optional.empty()));
  }

  @Test
  void eachProblemIsNamed() throws IOException {
    write("/proc/sys/fs/nr_open", "4096\n");
    write(
        "/proc/meminfo",
        "MemTotal:  1048576 kB\nMemAvailable:  524288 kB\nSwapTotal:  2097152 kB\n");
    write("/sys/fs/selinux/enforce", "1");
    write("/sys/kernel/security/apparmor/profiles", "etcd (enforce)\n");
    answer("timedatectl", verb -> "no\n");
    answer(
        "systemctl",
        verb -> verb.equals("is-active") ? "inactive\nactive\n" : "etcd.service enabled enabled\n");

    assertEquals(
        List.of(
            "the clock is not synchronised",
            "p99 of 200 syncs at /var is 20.0 ms; etcd recommends at most 10 ms",
            "active: ufw",
            "enabled or running: etcd.service",
            "SELinux is enforcing",
            "AppArmor has the profile etcd (enforce)",
            "etcd is to get 65536 open files, and the host allows 4096",
            "512 of 1024 MiB are available",
            "2048 MiB of swap"),
        warnings(Optional.of(Path.of("/var"))));
  }
}
