package io.quorate.agent.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.agent.host.Access;
import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.host.SetClock;
import io.quorate.common.error.Code;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The coordinator names the units and files, and it may be hostile. */
class SystemdFormerUnitsTest {
  private static final Path WANTS = Path.of("/etc/systemd/system/multi-user.target.wants");

  private final MemoryHost host =
      new MemoryHost(new SetClock(Instant.parse("2026-01-01T00:00:00Z"))).withUser("etcd");
  private final Layout layout = Layout.system();
  private final List<String> commands = new ArrayList<>();
  private final Map<String, String> properties =
      new TreeMap<>(
          Map.of(
              "LoadState", "loaded",
              "User", "etcd",
              "FragmentPath", "/lib/systemd/system/x.service",
              "ExecStart", "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd ; }",
              "EnvironmentFiles", "/etc/etcd.conf (ignore_errors=no)"));
  private final FormerUnits units =
      new SystemdFormerUnits(
          host.withProgram("systemctl", this::systemctl), layout, new Systemctl(host));

  private CommandResult systemctl(Command command) {
    commands.add(String.join(" ", command.arguments().subList(3, command.arguments().size())));
    String shown =
        properties.entrySet().stream()
            .map(property -> property.getKey() + "=" + property.getValue())
            .collect(Collectors.joining("\n"));
    return new CommandResult(0, shown, "", false);
  }

  private interface Attempt {
    void run() throws IOException;
  }

  private static Code refusal(Attempt attempt) {
    return assertThrows(QuorateException.class, attempt::run).problem().code();
  }

  @Test
  void onlyUnitsThatRunEtcdAreStopped() throws IOException {
    units.stop("etcd.service");
    assertTrue(commands.contains("stop --no-block etcd.service"), commands::toString);
    commands.clear();
    for (String name : List.of("-Hx.service", "etcd@prod.service", "a/b.service", "sshd.socket")) {
      assertEquals(Code.Q2018, refusal(() -> units.stop(name)), name);
    }
    assertEquals(List.of(), commands);
    properties.put(
        "ExecStart", "{ path=/bin/kube-apiserver ; argv[]=x --etcd-cafile=/etc/etcd/ca.pem ; }");
    assertEquals(Code.Q2018, refusal(() -> units.stop("kube-apiserver.service")));
    assertFalse(commands.toString().contains("stop"), commands::toString);
  }

  @Test
  void aUnitThatOthersNeedIsNotReplaced() throws IOException {
    assertEquals(Code.Q2018, refusal(() -> units.requireReplaceable("etcd.service")));
    host.makeDirectory(WANTS, Access.PUBLIC_DIRECTORY);
    host.link(WANTS.resolve("etcd.service"), Path.of("/lib/systemd/system/etcd.service"));
    properties.put("WantedBy", "multi-user.target");
    units.requireReplaceable("etcd.service");
    properties.put("WantedBy", "multi-user.target kubernetes.target");
    assertEquals(Code.Q2018, refusal(() -> units.requireReplaceable("etcd.service")));
    properties.put("WantedBy", "multi-user.target");
    properties.put("RequiredBy", "kube-apiserver.service");
    assertEquals(Code.Q2018, refusal(() -> units.requireReplaceable("etcd.service")));
  }

  @Test
  void onlyFilesThatTheUnitNamesAreCopied() throws IOException {
    host.makeDirectory(Path.of("/etc"), Access.PUBLIC_DIRECTORY);
    host.write(
        Path.of("/etc/etcd.conf"),
        "ETCD_CERT_FILE=/ssl/etcd.pem\nETCD_KEY_FILE=/ssl/key.pem".getBytes(UTF_8),
        Access.PUBLIC);
    units.requireUseOfFiles(former("etcd", "/ssl/key.pem"));
    assertEquals(
        Code.Q2017, refusal(() -> units.requireUseOfFiles(former("etcd", "/root/admin.pem"))));
    assertEquals(
        Code.Q2017, refusal(() -> units.requireUseOfFiles(former("root", "/ssl/key.pem"))));
  }

  @Test
  void onlyFilesThatTheUnitNamesAreReplaced() throws IOException {
    properties.put("ExecStart", "{ argv[]=/usr/bin/etcd --cert-file=/ssl/etcd.pem ; }");
    units.requireNamed("etcd.service", List.of("/ssl/etcd.pem"));
    assertEquals(
        Code.Q2017, refusal(() -> units.requireNamed("etcd.service", List.of("/ssl/other.pem"))));
    assertEquals(Code.Q2018, refusal(() -> units.requireNamed("etcd@prod.service", List.of())));
  }

  private static FormerUnit former(String user, String key) {
    return new FormerUnit(
        "etcd.service",
        user,
        new EtcdVersion(3, 5, 30),
        new MemberConfig.Directories("", ""),
        "",
        true,
        new TreeMap<>(),
        false,
        new TreeMap<>(Map.of("key-file", key)),
        new FormerUnit.Authorities("", ""));
  }

  /** Exactly one of the two starts after a boot. */
  @Test
  void aUnitTakesThePlaceOfAnother() throws IOException {
    host.makeDirectory(WANTS, Access.PUBLIC_DIRECTORY);
    host.link(WANTS.resolve("etcd.service"), Path.of("/lib/systemd/system/etcd.service"));
    units.replaceAtBoot("etcd.service", ClusterName.of("prod"));
    assertEquals(List.of("etcd@prod.service"), host.list(WANTS));
    units.replaceAtBoot("etcd.service", ClusterName.of("prod"));
    assertEquals(List.of("etcd@prod.service"), host.list(WANTS));
    units.returnAtBoot(ClusterName.of("prod"), "etcd.service");
    assertEquals(List.of("etcd.service"), host.list(WANTS));
  }
}
