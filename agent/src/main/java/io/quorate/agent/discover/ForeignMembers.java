package io.quorate.agent.discover;

import io.quorate.agent.host.Host;
import io.quorate.agent.host.HostProcesses;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.ForeignMember;
import io.quorate.common.model.FoundEtcd;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds members that Quorate does not manage, and connects to them. For this it uses the
 * certificates of etcd itself, which stay on the host.
 */
public final class ForeignMembers {
  /** What is needed to connect, and what the coordinator shows. */
  private static final Set<String> SETTINGS =
      Set.of(
          "name",
          "data-dir",
          "wal-dir",
          "config-file",
          "listen-client-urls",
          "listen-client-http-urls",
          "listen-peer-urls",
          "cert-file",
          "key-file",
          "client-cert-file",
          "client-key-file",
          "trusted-ca-file",
          "peer-cert-file",
          "peer-key-file",
          "peer-client-cert-file",
          "peer-trusted-ca-file");

  /** While etcd is down, the coordinator asks again and again. */
  private static final long KEPT = Duration.ofSeconds(5).toNanos();

  /** The coordinator asks again every ten minutes. */
  private static final long WATCHED = Duration.ofMinutes(25).toNanos();

  private static final Duration LOG_PATIENCE = Duration.ofSeconds(10);
  private static final Pattern UNIT = Pattern.compile("/([A-Za-z0-9@:._\\\\-]+\\.service)(/|$)");
  private static final int MOST = 100;

  private final Host host;
  private final EtcdFinder finder;

  // Not "synchronized": before Java 24, that would block all other virtual threads, too.
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Processes> byUser = new HashMap<>();

  private final Map<ForeignMember, LastSeen> lastSeen = new ConcurrentHashMap<>();

  private record LastSeen(long at, FoundEtcd etcd, List<Directory> directories) {}

  /**
   * @param isLog true for a directory that only contains the write-ahead log
   */
  public record Directory(ClusterName cluster, boolean isLog, Path path) {}

  private record Processes(long foundAt, List<FoundEtcd> all) {}

  public ForeignMembers(Host host) {
    this.host = host;
    this.finder = new EtcdFinder(host, SETTINGS, process -> false);
  }

  /**
   * Returns the process of the member. Processes of other users do not count, and cannot delay this
   * either. If the process hangs, or refuses its own certificate, it is returned without an answer.
   */
  public Optional<FoundEtcd> find(ForeignMember member) throws IOException {
    lock.lock();
    try {
      Processes known = byUser.get(member.user());
      if (known == null || System.nanoTime() - known.foundAt >= KEPT) {
        known = new Processes(System.nanoTime(), finder.find(member.user()::equals));
        forgetIfTooMany(byUser);
        byUser.put(member.user(), known);
      }
      Optional<FoundEtcd> answering =
          known.all.stream()
              .filter(etcd -> etcd.answer().filter(answer -> isOf(answer, member)).isPresent())
              .findFirst();
      if (answering.isPresent()) {
        forgetIfTooMany(lastSeen);
        lastSeen.put(
            member,
            new LastSeen(
                System.nanoTime(),
                answering.get(),
                directories(member.cluster(), answering.get())));
      }
      LastSeen last = lastSeen.get(member);
      return answering.or(
          () ->
              byUser.getOrDefault(member.user(), new Processes(0, List.of())).all.stream()
                  .filter(etcd -> etcd.answer().isEmpty())
                  .filter(etcd -> last != null && etcd.launch().pid() == last.etcd.launch().pid())
                  .findFirst());
    } finally {
      lock.unlock();
    }
  }

  private static void forgetIfTooMany(Map<?, ?> known) {
    if (known.size() >= MOST) {
      known.clear();
    }
  }

  /**
   * Returns the directories of the members that the coordinator has asked for lately. This never
   * blocks.
   */
  public List<Directory> directories() {
    return lastSeen.values().stream()
        .filter(seen -> System.nanoTime() - seen.at <= WATCHED)
        .flatMap(seen -> seen.directories.stream())
        .toList();
  }

  /** Returns none for an etcd in a container, because its paths are others on the host. */
  private List<Directory> directories(ClusterName cluster, FoundEtcd etcd) throws IOException {
    Map<String, String> settings = etcd.settings();
    Path own = Path.of(etcd.launch().directory());
    String byName = settings.getOrDefault("name", "default") + ".etcd";
    Path data = own.resolve(settings.getOrDefault("data-dir", byName));
    if (!host.stat(data.resolve("member")).isDirectory()) {
      return List.of();
    }
    String wal = settings.getOrDefault("wal-dir", "");
    Directory first = new Directory(cluster, false, data);
    return wal.isEmpty()
        ? List.of(first)
        : List.of(first, new Directory(cluster, true, own.resolve(wal)));
  }

  private static boolean isOf(FoundEtcd.Answer answer, ForeignMember member) {
    return answer.clusterId().equals(member.clusterId())
        && answer.members().stream()
            .anyMatch(
                listed ->
                    listed.id().equals(answer.memberId()) && listed.name().equals(member.name()));
  }

  /**
   * Opens a connection to the client port of the member.
   *
   * @param protocol {@code h2} or {@code http/1.1}
   */
  public Socket connect(FoundEtcd etcd, String protocol) throws IOException {
    return finder.connect(etcd, protocol);
  }

  /**
   * Returns the last lines of the log of the member's systemd unit, also if etcd has ended since.
   */
  public List<String> lastLines(ForeignMember member, int lines, boolean withTimes)
      throws IOException {
    Optional<FoundEtcd> unused = find(member);
    LastSeen last = lastSeen.get(member);
    String group = last == null ? "" : last.etcd.launch().group();
    Matcher unit = UNIT.matcher(group);
    if (!unit.find()) {
      throw Problem.of(
              Code.Q2020,
              group.isEmpty()
                  ? "%s has not run since the agent was started, so the agent cannot find its log"
                      .formatted(member.name())
                  : "%s was not started by systemd, so its log is where its start script writes it"
                      .formatted(member.name()))
          .asException();
    }
    return host.run(
            HostProcesses.Command.of(
                LOG_PATIENCE,
                "journalctl",
                "--quiet",
                "--no-pager",
                withTimes ? "--output=short-unix" : "--output=cat",
                "--lines=" + lines,
                "_SYSTEMD_UNIT=" + unit.group(1)))
        .output()
        .lines()
        .toList();
  }
}
