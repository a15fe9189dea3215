package io.quorate.agent.operate;

import io.quorate.agent.etcd.ClosedDirectory;
import io.quorate.agent.etcd.DataDirectory;
import io.quorate.agent.etcd.DataPlaces;
import io.quorate.agent.etcd.DataSeed;
import io.quorate.agent.etcd.DirectoryTakeoverCheck;
import io.quorate.agent.etcd.EtcdYaml;
import io.quorate.agent.etcd.FormerData;
import io.quorate.agent.etcd.MemberCertificates;
import io.quorate.agent.etcd.ObservedData;
import io.quorate.agent.host.Host;
import io.quorate.agent.release.InstalledRelease;
import io.quorate.agent.service.FormerUnits;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostConfig;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.OperationOutcome.CheckedHost;
import io.quorate.common.model.OperationOutcome.HostCheck;
import io.quorate.common.model.OperationOutcome.Verdict;
import io.quorate.common.model.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks whether members can be installed on this host. It changes nothing. It continues after a
 * check has failed, so that the operator sees all problems at once.
 */
final class HostChecker {
  private static final long SPACE_NEEDED = 1L << 30;
  private static final long SPACE_WISHED = 10L << 30;
  private static final long MARGIN = 64L << 20;

  private final Operations.Tools tools;
  private final Optional<HostConfig> config;
  private final SortedMap<String, HostCheck> checks = new TreeMap<>();

  HostChecker(Operations.Tools tools, Optional<HostConfig> config) {
    this.tools = tools;
    this.config = config;
  }

  CheckedHost perform(List<MemberConfig> members) throws IOException {
    String user = tools.layout().user();
    if (user.isEmpty()) {
      pass("host.user", "the agent's own");
    } else if (tools.host().userExists(user)) {
      pass("host.user", user);
    } else {
      fail("host.user", Code.Q2022, "there is no user " + user);
    }
    for (MemberConfig member : members) {
      if (member.conduct().usesFormerUnit()) {
        formerUnit(member, member.conduct().formerUnit().orElseThrow());
        continue;
      }
      Optional<FormerUnit> former = member.conduct().formerUnit();
      boolean running =
          tools.services().state(member.id().cluster()).process().isPresent()
              || (former.isPresent()
                  && tools
                      .services()
                      .formerUnits()
                      .state(former.get().name())
                      .process()
                      .isPresent());
      if (running && !isManaged(member.id().cluster())) {
        fail(
            "unit",
            Code.Q2012,
            "a cluster %s runs here already, and Quorate does not manage it"
                .formatted(member.id().cluster()));
        continue;
      }
      port(member, "client", member.endpoints().clientPort(), running);
      port(member, "peer", member.endpoints().peerPort(), running);
      data(member, running);
      space("data", member.directories().data());
      space("wal", member.directories().wal());
      seeded(member);
    }
    return new CheckedHost(List.copyOf(checks.values()));
  }

  private boolean isManaged(ClusterName cluster) {
    return config.stream()
        .flatMap(it -> it.members().stream())
        .anyMatch(member -> member.id().cluster().equals(cluster));
  }

  /**
   * Checks whether Quorate can manage a member that runs already. An old agent does not know this
   * check, so the coordinator expects its name in the answer.
   */
  private void formerUnit(MemberConfig member, FormerUnit former) throws IOException {
    try {
      FormerUnits units = tools.services().formerUnits();
      units.requireReplaceable(former.name());
      units.requireUseOfFiles(former);
      MemberCertificates.checkFormerFiles(tools.host(), member);
      FormerData.of(tools.host(), tools.layout(), former).requireMovable();
      requireOwnDirectory(tools.layout().directory(member.id().cluster()), former);
      var unused = new EtcdYaml(member, tools.layout(), false).render();
      boolean isWhole = new DataDirectory(tools.host(), tools.layout()).observe(former).whole();
      if (units.state(former.name()).process().isEmpty() || !isWhole) {
        fail(
            HostCheck.FORMER_UNIT,
            Code.Q2013,
            "%s does not run etcd with data in %s and the log in %s"
                .formatted(former.name(), former.directories().data(), former.directories().wal()));
        return;
      }
      pass(HostCheck.FORMER_UNIT, former.name());
    } catch (QuorateException e) {
      fail(HostCheck.FORMER_UNIT, e.problem().code(), e.problem().sentence());
    }
  }

  /** The agent writes the member's configuration there, and removes all of it later. */
  private void requireOwnDirectory(Path directory, FormerUnit former) throws IOException {
    Optional<Path> closed = ClosedDirectory.above(tools.host(), directory, tools.layout().user());
    if (closed.isPresent()) {
      throw Problem.of(
              Code.Q2011,
              "the user %s cannot enter %s".formatted(tools.layout().user(), closed.get()))
          .asException();
    }
    boolean isUsed =
        former.files().values().stream().anyMatch(file -> Path.of(file).startsWith(directory));
    // If the agent was interrupted, its own files are still there.
    boolean isOwn = tools.host().readLink(directory.resolve("tls")).isPresent();
    if (isUsed || (!isOwn && !tools.host().list(directory).isEmpty())) {
      throw Problem.of(
              Code.Q2011,
              "%s contains files of somebody else. Move them, or let Quorate forget the cluster and adopt it with another name"
                  .formatted(directory))
          .asException();
    }
  }

  private void port(MemberConfig member, String use, int port, boolean running) {
    String name = "port." + use;
    String address = member.endpoints().address();
    if (running) {
      pass(name, "port %d is used by this member".formatted(port));
    } else if (tools.host().canListen(address, port)) {
      pass(name, "%s %d is free".formatted(address, port));
    } else {
      fail(
          name,
          Code.Q2010,
          "port %d is in use, or %s is not an address of this host".formatted(port, address));
    }
  }

  private void data(MemberConfig member, boolean running) throws IOException {
    String name = "directory.data";
    Host host = tools.host();
    try {
      ObservedData found = new DataDirectory(host, tools.layout()).observe(member);
      boolean expected =
          found.lineage().equals(member.data().lineage())
              || member.data().supersedes().contains(found.lineage());
      Path data = DataPlaces.of(member, tools.layout()).data();
      Optional<Problem> taken =
          found.absent()
              ? new DirectoryTakeoverCheck(host, tools.layout()).refusal(member)
              : Optional.empty();
      if (taken.isPresent()) {
        fail(name, taken.get().code(), taken.get().sentence());
      } else if (found.absent()) {
        pass(name, data + " is free");
      } else if (running || (found.stamp().isPresent() && expected)) {
        pass(name, data + " contains the data of this member");
      } else if (found.content() == ObservedData.Content.SOMETHING_ELSE) {
        fail(name, Code.Q2011, data + " is not empty");
      } else {
        fail(
            name, Code.Q2012, "%s or its log directory contains %s".formatted(data, origin(found)));
      }
      if (host.stat(data).exists() && !host.stat(data).isDirectory()) {
        fail(name, Code.Q2020, data + " is not a directory");
      }
    } catch (QuorateException e) {
      fail(name, e.problem().code(), e.problem().sentence());
    }
  }

  private static String origin(ObservedData found) {
    return found
        .stamp()
        .map(
            stamp ->
                "the data of the member %s of the cluster %s (lineage %s)"
                    .formatted(stamp.member(), stamp.cluster(), stamp.lineage()))
        .orElse("data that Quorate did not create");
  }

  private void space(String use, String directory) throws IOException {
    String name = "space." + use;
    long free = tools.host().freeBytes(tools.layout().rooted(Path.of(directory)));
    String words = "%.1f GiB free at %s".formatted(free / (double) (1L << 30), directory);
    if (free < SPACE_NEEDED) {
      fail(name, Code.Q2014, words);
    } else if (free < SPACE_WISHED) {
      checks.put(name, new HostCheck(name, Verdict.WARN, Optional.of(Code.Q2014), words));
    } else {
      pass(name, words);
    }
  }

  /**
   * If the data comes from a snapshot, checks that the release has the program that restores it. If
   * the data comes from a snapshot or a copy, also checks that there is space for the file and the
   * result.
   */
  private void seeded(MemberConfig member) throws IOException {
    switch (member.data().seed()) {
      case Seed.Snapshot snapshot -> {
        restorer(member);
        room("restore.space", member, snapshot.size());
      }
      case Seed.Copy copy -> room("copy.space", member, copy.size());
      case Seed.Empty empty -> {}
      case Seed.Forced forced -> {}
    }
  }

  private void restorer(MemberConfig member) throws IOException {
    String program = DataSeed.restorer(member.releases().running().version());
    Optional<InstalledRelease> release = tools.releases().find(member.releases().running());
    if (release.isPresent() && release.get().program(program).isEmpty()) {
      fail("restore.tool", Code.Q2021, "the release has no " + program);
    } else {
      pass("restore.tool", program);
    }
  }

  private void room(String name, MemberConfig member, long size) throws IOException {
    long needed = 2 * size + MARGIN;
    Path data = DataPlaces.of(member, tools.layout()).data();
    for (Path place : List.of(data, tools.layout().blobs())) {
      long free = tools.host().freeBytes(place);
      String words =
          "%d MiB are needed at %s, and %d are free".formatted(mib(needed), place, mib(free));
      if (free < needed) {
        fail(name, Code.Q2014, words);
      } else {
        pass(name, words);
      }
    }
  }

  private static long mib(long bytes) {
    return bytes >> 20;
  }

  private void pass(String name, String detail) {
    checks.putIfAbsent(name, new HostCheck(name, Verdict.PASS, Optional.empty(), detail));
  }

  private void fail(String name, Code code, String detail) {
    checks.put(name, new HostCheck(name, Verdict.FAIL, Optional.of(code), detail));
  }
}
