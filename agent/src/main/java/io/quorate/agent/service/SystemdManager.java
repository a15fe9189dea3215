package io.quorate.agent.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.host.Access;
import io.quorate.agent.host.Host;
import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.agent.host.Layout;
import io.quorate.agent.service.ServiceManager.DefinitionStatus;
import io.quorate.agent.service.ServiceManager.ServiceState;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostReport.UnitState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs services as instances of the template {@code etcd@.service}, which is part of the package.
 * The agent itself writes only one part of a unit: a drop-in with checked values. In the commands
 * for systemd, only these arguments vary: the name of the instance, which is a checked cluster
 * name, a number of lines, a time, and an id that systemd has reported.
 */
public final class SystemdManager implements ServiceManager {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String DROP_IN = "quorate.conf";

  private final Host host;
  private final Layout layout;
  private final Systemctl systemctl;

  public SystemdManager(Host host, Layout layout) {
    this.host = host;
    this.layout = layout;
    this.systemctl = new Systemctl(host);
  }

  @Override
  public FormerUnits formerUnits() {
    return new SystemdFormerUnits(host, layout, systemctl);
  }

  @Override
  public String kind() {
    return "systemd";
  }

  @Override
  public void define(ServiceDefinition definition) throws IOException {
    Path dropIn = dropIn(definition.cluster());
    String wanted = UnitSettings.dropIn(definition);
    if (!host.text(dropIn).equals(Optional.of(wanted))) {
      host.makeDirectory(directory(definition.cluster()), Access.PUBLIC_DIRECTORY);
      host.write(dropIn, wanted.getBytes(UTF_8), Access.PUBLIC);
    }
    // This is necessary even if the file was right, because the agent may have been killed after it
    // had written the file.
    systemctl.require("daemon-reload");
  }

  @Override
  public DefinitionStatus definitionStatus(ServiceDefinition wanted) throws IOException {
    Map<String, String> shown = show(wanted.cluster());
    Path dropIn = dropIn(wanted.cluster());
    Optional<String> text = host.text(dropIn);
    boolean reloaded = !"yes".equals(shown.get("NeedDaemonReload"));
    List<String> additions = new ArrayList<>();
    for (String path : shown.getOrDefault("DropInPaths", "").split(" ", -1)) {
      // Distributions add drop-ins for all services in /usr. Administrators add theirs in /etc.
      if (!path.isEmpty() && !path.equals(dropIn.toString()) && path.startsWith("/etc/")) {
        additions.add(path);
      }
    }
    return new DefinitionStatus(
        text.isPresent(),
        reloaded && text.equals(Optional.of(UnitSettings.dropIn(wanted))),
        additions);
  }

  @Override
  public void start(ClusterName cluster) throws IOException {
    systemctl.resetFailures(unit(cluster));
    systemctl.require("start", "--no-block", unit(cluster));
  }

  @Override
  public void stop(ClusterName cluster) throws IOException {
    systemctl.require("stop", "--no-block", unit(cluster));
  }

  @Override
  public void restart(ClusterName cluster) throws IOException {
    systemctl.resetFailures(unit(cluster));
    systemctl.require("restart", "--no-block", unit(cluster));
  }

  @Override
  public void enable(ClusterName cluster) throws IOException {
    systemctl.require("enable", unit(cluster));
  }

  @Override
  public void disable(ClusterName cluster) throws IOException {
    systemctl.require("disable", unit(cluster));
  }

  @Override
  public void forget(ClusterName cluster) throws IOException {
    Path dropIn = dropIn(cluster);
    if (host.stat(dropIn).exists()) {
      host.removeTree(dropIn);
      systemctl.require("daemon-reload");
    }
    systemctl.resetFailures(unit(cluster));
  }

  @Override
  public ServiceState state(ClusterName cluster) throws IOException {
    ServiceState state = systemctl.state(show(cluster));
    // The template always exists, so a unit that does not run is only a defined service if it has a
    // drop-in.
    boolean defined = state.state() != UnitState.STOPPED || host.stat(dropIn(cluster)).exists();
    return defined
        ? state
        : new ServiceState(
            UnitState.ABSENT, state.enabled(), state.restarts(), state.process(), state.exitCode());
  }

  @Override
  public List<String> lastLines(ClusterName cluster, int lines) throws IOException {
    String unit = unit(cluster);
    String invocation = show(cluster).getOrDefault("InvocationID", "");
    // The lines of the last start are the best. Without any, use those of earlier starts. Without
    // these, use what systemd itself wrote about the unit.
    List<String> own =
        invocation.isEmpty() ? List.of() : log(lines, "_SYSTEMD_INVOCATION_ID=" + invocation);
    if (own.isEmpty()) {
      own = log(lines, "_SYSTEMD_UNIT=" + unit);
    }
    return own.isEmpty() ? log(lines, "--unit=" + unit) : own;
  }

  /** Without --reverse, some versions of journalctl return the first lines since the time. */
  @Override
  public List<String> linesSince(ClusterName cluster, Instant since, int lines) throws IOException {
    return journal(
            lines,
            "--output=short-unix",
            "--reverse",
            "--since=@" + Math.max(1, since.getEpochSecond()),
            "--unit=" + unit(cluster))
        .reversed();
  }

  private List<String> log(int lines, String match) throws IOException {
    return journal(lines, "--output=cat", match);
  }

  private List<String> journal(int lines, String... more) throws IOException {
    Command command =
        Command.of(PATIENCE, "journalctl", "--quiet", "--no-pager", "--lines=" + lines);
    return host.run(command.with(PATIENCE, more)).output().lines().toList();
  }

  @Override
  public void turn() {
    // There is nothing to do: systemd restarts services by itself.
  }

  @Override
  public void onEnd(Runnable listener) {
    // The listener is never called, because that would need a connection to systemd's bus. The
    // agent notices the end of a process when it reads the state again.
  }

  private Map<String, String> show(ClusterName cluster) throws IOException {
    return systemctl.show(unit(cluster));
  }

  static String unit(ClusterName cluster) {
    return "etcd@" + cluster + ".service";
  }

  private Path directory(ClusterName cluster) {
    return layout.units().resolve(unit(cluster) + ".d");
  }

  private Path dropIn(ClusterName cluster) {
    return directory(cluster).resolve(DROP_IN);
  }
}
