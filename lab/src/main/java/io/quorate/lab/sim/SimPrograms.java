package io.quorate.lab.sim;

import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.release.MemoryEtcd;
import io.quorate.common.model.EtcdVersion;
import io.quorate.coordinator.etcd.model.StartConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Simulates etcd's programs when the agent runs them for a short task. */
final class SimPrograms {
  private final World world;
  private final MemoryHost host;

  SimPrograms(World world, MemoryHost host) {
    this.world = world;
    this.host = host;
  }

  void install() {
    MemoryHost unused =
        host.withProgram("etcd", this::version)
            .withProgram("exe", this::version)
            .withProgram("head", this::head)
            .withProgram("etcdctl", command -> new CommandResult(1, "", "not simulated", false))
            .withProgram("etcdutl", this::restore);
    // The agent tests data with an etcd that no other member can reach. This etcd is its own
    // leader, and says so when the agent asks.
    host.whenAsked(request -> "HTTP/1.0 200 OK\r\n\r\n{\"leader\":\"1\"}");
  }

  private CommandResult version(Command command) {
    String last = command.arguments().getLast();
    return MemoryEtcd.answer(
        host,
        new Command(
            List.of(command.arguments().getFirst(), last), Map.of(), Duration.ofSeconds(1)));
  }

  private CommandResult head(Command command) {
    try {
      return new CommandResult(
          0, host.text(Path.of(command.arguments().getLast())).orElseThrow(), "", false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, String> options(Command command) {
    Map<String, String> options = new TreeMap<>();
    for (String argument : command.arguments()) {
      int equals = argument.indexOf('=');
      if (argument.startsWith("--") && equals > 0) {
        options.put(argument.substring(2, equals), argument.substring(equals + 1));
      }
    }
    return options;
  }

  private static String option(Map<String, String> options, String name) {
    return options.getOrDefault(name, "");
  }

  /** Simulates {@code snapshot restore FILE}. All its settings are arguments of the command. */
  private CommandResult restore(Command command) {
    Map<String, String> options = options(command);
    Map<String, String> founders = new TreeMap<>();
    for (String one : option(options, "initial-cluster").split(",", -1)) {
      founders.put(one.substring(0, one.indexOf('=')), one.substring(one.indexOf('=') + 1));
    }
    MemoryData data = new MemoryData(host, option(options, "data-dir"), option(options, "wal-dir"));
    try {
      String file =
          new String(host.read(Path.of(command.arguments().get(3))), StandardCharsets.ISO_8859_1);
      String snapshot = file.substring(0, file.indexOf('\0'));
      StartConfig config =
          new StartConfig(
              EtcdVersion.parse(Scenario.OLD),
              option(options, "name"),
              option(options, "initial-advertise-peer-urls"),
              "",
              founders,
              StartConfig.Way.FOUND,
              option(options, "initial-cluster-token"),
              data);
      data.lay(world.etcd().restore(snapshot, config));
      return new CommandResult(0, "restored", "", false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
