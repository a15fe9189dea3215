package io.quorate.agent.converge;

import io.quorate.agent.etcd.DataDirectory;
import io.quorate.agent.etcd.LocalEtcd;
import io.quorate.agent.etcd.MemberCertificates;
import io.quorate.agent.etcd.ObservedData;
import io.quorate.agent.etcd.Stamp;
import io.quorate.agent.host.Access;
import io.quorate.agent.host.Host;
import io.quorate.agent.host.HostProcesses.ProcessFacts;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.Stat;
import io.quorate.agent.reconcile.MemberHistory;
import io.quorate.agent.reconcile.MemberState;
import io.quorate.agent.reconcile.RenderedConfig;
import io.quorate.agent.release.InstalledRelease;
import io.quorate.agent.release.ReleaseCheck;
import io.quorate.agent.release.ReleaseStore;
import io.quorate.agent.service.ServiceManager;
import io.quorate.agent.service.ServiceManager.ServiceState;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the current state of a member from the host. The digest and the version of a running
 * executable take long to determine, so they are determined once for each process.
 */
final class MemberObserver {
  private final HostTools tools;
  private final DataDirectory data;
  private final Map<ClusterName, KnownProcess> processes = new ConcurrentHashMap<>();

  /** Both texts are empty if the process does not execute etcd yet. */
  private record KnownProcess(ProcessFacts process, String executableSha256, String version) {}

  /** The parts of the agent through which it reads and changes members. */
  record HostTools(
      Host host,
      Layout layout,
      ReleaseStore releases,
      MemberCertificates certificates,
      ServiceManager services,
      LocalEtcd etcd) {}

  MemberObserver(HostTools tools) {
    this.tools = tools;
    this.data = new DataDirectory(tools.host, tools.layout);
  }

  MemberState observe(MemberConfig member, MemberHistory history) throws IOException {
    ClusterName cluster = member.id().cluster();
    Optional<MemberState.Units> units = units(member);
    boolean usesFormerUnit = member.conduct().usesFormerUnit();
    ServiceState service =
        units.isPresent() ? units.get().running(usesFormerUnit) : tools.services.state(cluster);
    ObservedData found = data.observe(member);
    HostReport.Running process = process(cluster, service, history);
    if (units.flatMap(it -> it.former().process()).isPresent()) {
      // This process has no fingerprint. While the former unit is in use, it is as configured.
      process = process.withFingerprint(usesFormerUnit ? member.fingerprint() : "");
    }
    boolean forcingCluster =
        found.stamp().map(Stamp::phase).equals(Optional.of(Stamp.Phase.FORCING));
    return new MemberState(
        prerequisites(member),
        files(cluster),
        tools.certificates.observe(member),
        found,
        new MemberState.Service(
            service,
            tools.services.definitionStatus(
                RenderedConfig.of(member, tools.layout, false).service()),
            process,
            forcingCluster && service.process().isPresent() && servesAsClusterOfOne(member)),
        units);
  }

  private Optional<MemberState.Units> units(MemberConfig member) throws IOException {
    Optional<FormerUnit> former = member.conduct().formerUnit();
    return former.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new MemberState.Units(
                tools.services.formerUnits().state(former.get().name()),
                tools.services.state(member.id().cluster()),
                data.observe(former.get())));
  }

  Instant etcdYamlModified(ClusterName cluster) throws IOException {
    return tools.host.stat(tools.layout.etcdYaml(cluster)).modified();
  }

  private MemberState.Prerequisites prerequisites(MemberConfig member) throws IOException {
    String user = tools.layout.user();
    Stat directory = tools.host.stat(tools.layout.directory(member.id().cluster()));
    List<Release> missing = new ArrayList<>();
    for (Release staged : member.releases().staged()) {
      if (!staged.equals(member.releases().running()) && tools.releases.find(staged).isEmpty()) {
        missing.add(staged);
      }
    }
    return new MemberState.Prerequisites(
        user.isEmpty() || tools.host.userExists(user),
        directory.isDirectory() && directory.allows(Access.PUBLIC_DIRECTORY),
        tools.releases.find(member.releases().running()),
        missing);
  }

  private MemberState.Files files(ClusterName cluster) throws IOException {
    Layout layout = tools.layout;
    return new MemberState.Files(
        tools.host.text(layout.etcdYaml(cluster)),
        tools.host.text(layout.environment(cluster)),
        tools.host.readLink(layout.release(cluster)));
  }

  private boolean servesAsClusterOfOne(MemberConfig member) {
    return tools
        .etcd
        .view(member)
        .map(view -> view.serving() && view.members().size() == 1)
        .orElse(false);
  }

  private HostReport.Running process(
      ClusterName cluster, ServiceState service, MemberHistory history) throws IOException {
    if (service.process().isEmpty()) {
      processes.remove(cluster);
      return HostReport.Running.none();
    }
    ProcessFacts process = service.process().get();
    KnownProcess known = processes.get(cluster);
    if (known == null || !known.process.equals(process)) {
      known = examine(process);
      if (!known.executableSha256.isEmpty()) {
        processes.put(cluster, known);
      }
    }
    return new HostReport.Running(
        process.pid(),
        process.started(),
        known.executableSha256,
        known.version,
        fingerprint(known, service, history));
  }

  private String fingerprint(KnownProcess known, ServiceState service, MemberHistory history)
      throws IOException {
    String fingerprint = fingerprintInEnvironment(known.process, history);
    boolean unreadable = fingerprint.equals(RenderedConfig.UNREADABLE);
    if (unreadable && service.state() != HostReport.UnitState.RUNNING) {
      return RenderedConfig.NOT_YET_ETCD; // the process is starting or ending
    }
    // Before the process executes etcd, it has the environment of the service manager.
    boolean beforeEtcd =
        known.executableSha256.isEmpty() && service.state() == HostReport.UnitState.STARTING;
    return beforeEtcd ? RenderedConfig.NOT_YET_ETCD : fingerprint;
  }

  private String fingerprintInEnvironment(ProcessFacts process, MemberHistory history)
      throws IOException {
    if (history.processWithEditedFiles().equals(MemberState.Service.processKey(process))) {
      return RenderedConfig.EDITED_FILES;
    }
    Map<String, String> environment = tools.host.environment(process.pid());
    return environment.isEmpty()
        ? RenderedConfig.UNREADABLE
        : environment.getOrDefault(RenderedConfig.FINGERPRINT_VARIABLE, "");
  }

  private KnownProcess examine(ProcessFacts process) throws IOException {
    Optional<Path> executable = tools.host.executable(process.pid());
    boolean isEtcd =
        executable.isPresent() && executable.get().getFileName().toString().startsWith("etcd");
    if (!isEtcd) {
      return new KnownProcess(process, "", "");
    }
    String sha256;
    try {
      sha256 = tools.host.executableSha256(process.pid());
    } catch (IOException e) {
      boolean stillRuns = tools.host.process(process.pid()).equals(Optional.of(process));
      if (stillRuns) {
        throw e;
      }
      return new KnownProcess(process, "", "");
    }
    for (InstalledRelease release : tools.releases.installed()) {
      if (release.etcdSha256().equals(sha256)) {
        return new KnownProcess(process, sha256, release.release().version().toString());
      }
    }
    Optional<EtcdVersion> version =
        ReleaseCheck.version(
            tools.host, runnable(process, executable.get(), sha256), tools.layout.user());
    return new KnownProcess(process, sha256, version.map(EtcdVersion::toString).orElse(""));
  }

  /**
   * The path at which the agent can run the same program to ask for its version. The file in /proc
   * is the second choice: if the process has its own user namespace, etcd's user may not run it.
   */
  private Path runnable(ProcessFacts process, Path executable, String sha256) throws IOException {
    boolean isUnchanged =
        tools.host.stat(executable).isFile() && tools.host.sha256(executable).equals(sha256);
    return isUnchanged ? executable : Path.of("/proc", Long.toString(process.pid()), "exe");
  }
}
