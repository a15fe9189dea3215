package io.quorate.packaging;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** The programs in the packages, with what each of them needs. */
@SuppressWarnings("ImmutableEnumChecker") // the collections come from List.of, Set.of and Map.of
enum Program {
  AGENT(
      "quorate-agent",
      "io.quorate.agent.AgentMain",
      "agent",
      List.of(""),
      List.of("quorate-agent.service", "quorate-agent-upgrade.service", "etcd@.service"),
      Set.of("java.management", "java.naming", "jdk.management", "jdk.unsupported"),
      // Otherwise glibc reserves memory for each processor and never returns it.
      Map.of("MALLOC_ARENA_MAX", "1")),
  COORDINATOR(
      "quorate-coordinator",
      "io.quorate.coordinator.CoordinatorMain",
      "coordinator",
      List.of(""),
      List.of("quorate-coordinator.service"),
      Set.of(
          "java.management",
          "java.naming",
          "java.sql",
          "java.xml",
          "jdk.management",
          "jdk.unsupported"),
      Map.of("MALLOC_ARENA_MAX", "2")),
  COMMAND_LINE(
      "quorate",
      "io.quorate.coordinator.cli.CliMain",
      "coordinator",
      // The other libraries are only for the coordinator.
      List.of("quorate-", "picocli-", "jackson-", "snakeyaml-", "guava-", "failureaccess-"),
      List.of(),
      Set.of("java.naming", "java.net.http"),
      Map.of());

  private final String command;
  private final String mainClass;
  private final String module;
  private final List<String> jarPrefixes;
  private final List<String> units;
  private final Set<String> javaModules;
  private final Map<String, String> environment;

  Program(
      String command,
      String mainClass,
      String module,
      List<String> jarPrefixes,
      List<String> units,
      Set<String> javaModules,
      Map<String, String> environment) {
    this.command = command;
    this.mainClass = mainClass;
    this.module = module;
    this.jarPrefixes = jarPrefixes;
    this.units = units;
    this.javaModules = javaModules;
    this.environment = environment;
  }

  /** The name under which it is started. */
  String command() {
    return command;
  }

  String mainClass() {
    return mainClass;
  }

  /** The directory of the project in which it is built. */
  String module() {
    return module;
  }

  boolean needsJar(String fileName) {
    return jarPrefixes.stream().anyMatch(fileName::startsWith);
  }

  /** The systemd units. */
  List<String> units() {
    return units;
  }

  Set<String> javaModules() {
    return javaModules;
  }

  Map<String, String> environment() {
    return environment;
  }
}
