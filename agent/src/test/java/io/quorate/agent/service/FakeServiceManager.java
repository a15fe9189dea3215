package io.quorate.agent.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.host.Access;
import io.quorate.agent.host.HostProcesses.ProcessFacts;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.service.ServiceManager.ServiceState;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostReport.UnitState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Services of a {@link MemoryHost}. A start takes in the environment file and the executable at
 * once; a stop lasts until the next {@link #turn}, unless it hangs.
 */
public final class FakeServiceManager implements ServiceManager {
  private final MemoryHost host;
  private final Map<ClusterName, Service> services = new HashMap<>();
  private final List<String> calls = new ArrayList<>();
  private final FakeFormerUnit former = new FakeFormerUnit();
  private Runnable listener = () -> {};
  private boolean refusing;

  public FakeServiceManager(MemoryHost host) {
    this.host = host;
  }

  private static final class Service {
    @Nullable ServiceDefinition definition;
    boolean enabled;
    boolean up;
    boolean stopping;
    boolean failed;
    int restarts;
    int exitCode;
    long pid;
    List<String> log = List.of();
    List<String> additions = List.of();
  }

  // ---- what a test arranges ----

  /** Every start, stop and restart that was asked for, in order. */
  public List<String> calls() {
    return List.copyOf(calls);
  }

  public void refuse(boolean refuse) {
    refusing = refuse;
  }

  public void crash(ClusterName cluster, int exitCode, String... lastLines) {
    Service service = of(cluster);
    host.endProcess(service.pid, exitCode);
    service.pid = 0;
    service.up = false;
    service.failed = exitCode != 0;
    service.exitCode = exitCode;
    service.restarts += exitCode == 0 ? 0 : 1;
    service.log = List.of(lastLines);
    listener.run();
  }

  public void add(ClusterName cluster, String foreignDropIn) {
    of(cluster).additions = List.of(foreignDropIn);
  }

  /** Starts a unit that Quorate has not made. */
  public void runFormerUnit() {
    former.unit.enabled = true;
    former.unit.up = true;
    former.unit.pid = host.putProcess(Map.of(), "of a distribution");
  }

  /** Exactly one of them must be true at each moment. */
  public List<Boolean> startAtBoot(ClusterName cluster) {
    return List.of(former.unit.enabled, of(cluster).enabled);
  }

  // ---- the interface ----

  @Override
  public FormerUnits formerUnits() {
    return former;
  }

  /** There is only one, so its name does not matter. */
  private final class FakeFormerUnit implements FormerUnits {
    private final Service unit = new Service();

    @Override
    public ServiceState state(String name) {
      Optional<ProcessFacts> process = host.process(unit.pid);
      UnitState state =
          unit.stopping
              ? UnitState.STOPPING
              : process.isPresent() ? UnitState.RUNNING : UnitState.STOPPED;
      return new ServiceState(state, unit.enabled, 0, process, 0);
    }

    @Override
    public void requireReplaceable(String name) {}

    @Override
    public void requireUseOfFiles(FormerUnit member) {}

    @Override
    public void requireNamed(String name, Collection<String> files) {}

    @Override
    public void restart(String name) throws IOException {
      change("restart " + name);
    }

    @Override
    public void start(String name) throws IOException {
      change("start " + name);
      if (unit.pid == 0) {
        unit.pid = host.putProcess(Map.of(), "of a distribution");
      }
    }

    @Override
    public void stop(String name) throws IOException {
      change("stop " + name);
      unit.stopping = unit.pid != 0;
    }

    @Override
    public void disable(String name) throws IOException {
      change("disable " + name);
      unit.enabled = false;
    }

    @Override
    public void replaceAtBoot(String name, ClusterName cluster) throws IOException {
      change("replace " + name);
      unit.enabled = false;
      of(cluster).enabled = true;
    }

    @Override
    public void returnAtBoot(ClusterName cluster, String name) throws IOException {
      change("return " + name);
      of(cluster).enabled = false;
      unit.enabled = true;
    }

    /** The agent can be killed before each of these, as before each change of a file. */
    private void change(String call) throws IOException {
      host.write(Path.of("/last-call"), call.getBytes(UTF_8), Access.SECRET);
      calls.add(call);
    }
  }

  @Override
  public String kind() {
    return "fake";
  }

  @Override
  public void define(ServiceDefinition definition) {
    var unused = UnitSettings.dropIn(definition);
    of(definition.cluster()).definition = definition;
  }

  @Override
  public DefinitionStatus definitionStatus(ServiceDefinition wanted) {
    Service service = of(wanted.cluster());
    return new DefinitionStatus(
        service.definition != null, wanted.equals(service.definition), service.additions);
  }

  @Override
  public void start(ClusterName cluster) throws IOException {
    call("start", cluster);
    Service service = of(cluster);
    service.up = true;
    service.failed = false;
    if (!service.stopping && service.pid == 0) {
      run(service);
    }
  }

  @Override
  public void stop(ClusterName cluster) {
    call("stop", cluster);
    Service service = of(cluster);
    service.up = false;
    service.stopping = service.pid != 0;
  }

  @Override
  public void restart(ClusterName cluster) throws IOException {
    call("restart", cluster);
    Service service = of(cluster);
    service.up = true;
    service.failed = false;
    service.stopping = service.pid != 0;
    if (!service.stopping) {
      run(service);
    }
  }

  @Override
  public void enable(ClusterName cluster) {
    call("enable", cluster);
    of(cluster).enabled = true;
  }

  @Override
  public void disable(ClusterName cluster) {
    call("disable", cluster);
    of(cluster).enabled = false;
  }

  @Override
  public void forget(ClusterName cluster) {
    services.remove(cluster);
  }

  @Override
  public ServiceState state(ClusterName cluster) {
    Service service = of(cluster);
    Optional<ProcessFacts> process = host.process(service.pid);
    UnitState state =
        service.definition == null
            ? UnitState.ABSENT
            : service.stopping
                ? UnitState.STOPPING
                : process.isPresent()
                    ? UnitState.RUNNING
                    : service.failed ? UnitState.FAILED : UnitState.STOPPED;
    return new ServiceState(state, service.enabled, service.restarts, process, service.exitCode);
  }

  @Override
  public List<String> lastLines(ClusterName cluster, int lines) {
    List<String> log = of(cluster).log;
    return log.subList(Math.max(0, log.size() - lines), log.size());
  }

  @Override
  public void turn() throws IOException {
    if (former.unit.stopping) {
      former.unit.stopping = false;
      host.endProcess(former.unit.pid, 143);
      former.unit.pid = 0;
    }
    for (Service service : services.values()) {
      if (service.stopping) {
        service.stopping = false;
        host.endProcess(service.pid, 143);
        service.pid = 0;
        service.exitCode = 143;
        listener.run();
        if (service.up) {
          run(service);
        }
      }
    }
  }

  @Override
  public void onEnd(Runnable newListener) {
    listener = newListener;
  }

  private void run(Service service) throws IOException {
    ServiceDefinition definition = service.definition;
    if (definition == null) {
      throw Problem.of(Code.Q2018, "not defined").asException();
    }
    Map<String, String> environment = new HashMap<>();
    host.text(definition.environment())
        .orElse("")
        .lines()
        .filter(line -> line.contains("="))
        .forEach(
            line ->
                environment.put(
                    line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1)));
    Path executable = definition.executable();
    service.pid =
        host.putProcess(
            environment,
            io.quorate.agent.host.Sha256.of(new ByteArrayInputStream(host.read(executable))));
  }

  private void call(String verb, ClusterName cluster) {
    if (refusing) {
      throw Problem.of(Code.Q2018, "refused as told").asException();
    }
    calls.add(verb + " " + cluster);
  }

  private Service of(ClusterName cluster) {
    return services.computeIfAbsent(cluster, it -> new Service());
  }
}
