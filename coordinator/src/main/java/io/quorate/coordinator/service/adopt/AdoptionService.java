package io.quorate.coordinator.service.adopt;

import static java.util.stream.Collectors.joining;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.FoundClusters;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.observe.Agents;
import io.quorate.coordinator.service.adopt.FoundMember.EtcdOnHost;
import io.quorate.coordinator.service.context.HostOperations;
import io.quorate.coordinator.service.context.ServiceContext;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecFile;
import io.quorate.coordinator.spec.SpecText;
import io.quorate.coordinator.spec.rules.EtcdSettings;
import io.quorate.coordinator.store.Clusters.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks hosts for the etcd clusters on them that Quorate does not manage. Changes nothing. */
public class AdoptionService {
  private static final Duration TO_FIND = Duration.ofSeconds(45);
  private static final int MOST_HOSTS = 50;

  /** etcd's own default, and what its documentation uses. It says nothing about the cluster. */
  private static final String USUAL_TOKEN = "etcd-cluster.*";

  /** Leaves space for a number behind the name. */
  private static final int LONGEST_NAME = 36;

  private final ServiceContext context;
  private final HostOperations operations;

  public AdoptionService(ServiceContext context, HostOperations operations) {
    this.context = context;
    this.operations = operations;
  }

  public FoundClusters find(Requests.FindClusters request) {
    List<HostName> names = connected(request.hosts());
    List<Finding> problems = new ArrayList<>();
    List<List<EtcdOnHost>> clusters = new ArrayList<>();
    List<EtcdOnHost> processes = ask(names, problems);
    List<HostName> answered =
        names.stream()
            .filter(host -> problems.stream().noneMatch(it -> it.subject().equals(host.value())))
            .toList();
    NamedHosts.refuseManaged(answered, processes, context.store().clusters().list());
    for (EtcdOnHost process : processes) {
      if (process.memberId().isEmpty()) {
        problems.add(undescribed(process));
        continue;
      }
      List<EtcdOnHost> cluster = clusterOf(process, clusters);
      if (cluster.isEmpty()) {
        clusters.add(cluster);
      }
      cluster.add(process);
    }
    Map<ClusterName, List<EtcdOnHost>> named =
        named(clusters, request.cluster().map(ClusterName::of));
    NamedHosts.refuseUnrelated(named);
    return new FoundClusters(
        named.entrySet().stream()
            .map(
                found ->
                    new ClusterDescription(
                        found.getKey(),
                        found.getValue(),
                        withSameToken(found.getKey(), named),
                        byAddress(names),
                        context.now()))
            .map(ClusterDescription::describe)
            .map(this::withAppliedFile)
            .toList(),
        problems);
  }

  private Map<String, HostName> byAddress(List<HostName> hosts) {
    Map<String, HostName> byAddress = new HashMap<>();
    for (HostName host : hosts) {
      context
          .agents()
          .seen(host)
          .ifPresent(
              seen -> seen.facts().addresses().forEach(address -> byAddress.put(address, host)));
    }
    return byAddress;
  }

  /** The other clusters that were set up with the same token, or all of them without one. */
  private static List<ClusterName> withSameToken(
      ClusterName cluster, Map<ClusterName, List<EtcdOnHost>> all) {
    String own = token(all.getOrDefault(cluster, List.of()));
    return all.entrySet().stream()
        .filter(other -> !other.getKey().equals(cluster) && token(other.getValue()).equals(own))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static String token(List<EtcdOnHost> processes) {
    return processes.isEmpty() ? "" : processes.getFirst().setting("initial-cluster-token");
  }

  /**
   * Two clusters have the same ids if they were set up with the same configuration, for example
   * with etcd's defaults on two hosts. But a member cannot run twice.
   */
  private static List<EtcdOnHost> clusterOf(EtcdOnHost process, List<List<EtcdOnHost>> clusters) {
    return clusters.stream()
        .filter(cluster -> cluster.getFirst().clusterId().equals(process.clusterId()))
        .filter(
            cluster ->
                cluster.stream().noneMatch(other -> other.memberId().equals(process.memberId())))
        .filter(
            cluster -> !process.isOnlyLocal() || cluster.getFirst().host().equals(process.host()))
        .findFirst()
        .orElseGet(ArrayList::new);
  }

  private Map<ClusterName, List<EtcdOnHost>> named(
      List<List<EtcdOnHost>> clusters, Optional<ClusterName> wanted) {
    if (wanted.isPresent() && clusters.size() == 1) {
      List<EtcdOnHost> only = clusters.getFirst();
      return Map.of(watched(only).map(Cluster::name).orElse(wanted.get()), only);
    }
    Map<ClusterName, List<EtcdOnHost>> named = new TreeMap<>();
    clusters.forEach(processes -> named.put(name(processes, named.keySet()), processes));
    if (wanted.isPresent() && !clusters.isEmpty()) {
      if (!named.containsKey(wanted.get())) {
        throw Problem.of(
                Code.Q1314,
                "there are several clusters on these hosts, and none is called " + wanted.get())
            .withState("nothing was changed")
            .withRemedy(
                "choose one of: "
                    + named.keySet().stream().map(ClusterName::value).collect(joining(", ")))
            .asException();
      }
      named.keySet().retainAll(Set.of(wanted.get()));
    }
    return named;
  }

  /** Refuses hosts that do not exist, or whose agent is not connected. */
  List<HostName> connected(List<String> hosts) {
    List<HostName> names = hosts.stream().map(HostName::of).distinct().toList();
    if (names.isEmpty() || names.size() > MOST_HOSTS) {
      throw Problem.of(Code.Q1306, "name 1 to %d hosts".formatted(MOST_HOSTS)).asException();
    }
    names.forEach(this::requireConnected);
    return names;
  }

  void requireConnected(HostName host) {
    if (context.store().hosts().find(host).isEmpty()) {
      throw Problem.of(Code.Q1201, "host %s has not joined".formatted(host))
          .withState("nothing was changed")
          .withRemedy("quorate host token --host " + host)
          .asException();
    }
    if (!isConnected(host)) {
      throw Problem.of(Code.Q3003, "host %s is not connected".formatted(host))
          .withState("nothing was changed")
          .withRemedy("quorate host describe " + host)
          .asException();
    }
  }

  boolean isConnected(HostName host) {
    return context.agents().seen(host).filter(Agents.LastContact::connected).isPresent();
  }

  /** Returns all etcd processes on these hosts that Quorate does not manage. */
  List<EtcdOnHost> ask(List<HostName> hosts, List<Finding> problems) {
    List<EtcdOnHost> found = new ArrayList<>();
    List<CompletableFuture<List<FoundEtcd>>> answers =
        hosts.stream().map(host -> inParallel(() -> ask(host))).toList();
    for (int i = 0; i < hosts.size(); i++) {
      HostName host = hosts.get(i);
      try {
        answers.get(i).join().forEach(etcd -> found.add(new EtcdOnHost(host, etcd)));
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof QuorateException refusal)) {
          throw e;
        }
        problems.add(Finding.of(refusal.problem(), host.value()));
      }
    }
    return found;
  }

  /** The simulator overrides this, because it has only one thread. */
  protected <T> CompletableFuture<T> inParallel(Supplier<T> question) {
    return CompletableFuture.supplyAsync(question, Thread::startVirtualThread);
  }

  private List<FoundEtcd> ask(HostName host) {
    Optional<OperationOutcome> outcome =
        operations.run(
            host, Optional.empty(), Optional.empty(), new Operation.FindEtcd(settings()), TO_FIND);
    if (outcome.isEmpty()) {
      throw Problem.of(Code.Q3003, "host %s has not answered".formatted(host))
          .withRemedy("quorate host describe " + host)
          .asException();
    }
    return switch (outcome.get().result()) {
      case OperationOutcome.FoundProcesses found -> found.processes();
      case OperationOutcome.Failed failed ->
          throw Problem.of(failed.code(), failed.sentence())
              .withRemedy(
                  failed.code() == Code.Q2002
                      ? "the agent may be too old for this: quorate host upgrade " + host
                      : failed.remedy())
              .asException();
      default -> List.of();
    };
  }

  /** Without the settings for discovery: they only matter at the first start. */
  private static List<String> settings() {
    return Stream.concat(EtcdSettings.names().stream(), EtcdSettings.reservedNames().stream())
        .filter(name -> !name.startsWith("discovery"))
        .distinct()
        .toList();
  }

  private Finding undescribed(EtcdOnHost process) {
    FoundEtcd etcd = process.etcd();
    boolean hasExpired =
        process.firstExpiry().filter(end -> end.isBefore(context.now())).isPresent();
    return Finding.of(
        Problem.of(
            Code.Q2020,
            "the etcd with process id %d on %s (%s) cannot be described: %s"
                .formatted(
                    etcd.launch().pid(),
                    process.host(),
                    process.startedBy(),
                    etcd.answer().isPresent()
                        ? "the id of its cluster is not valid, or it is not in its own list of members"
                        : etcd.problem()),
            hasExpired
                ? "its certificates have expired: quorate certs recover NAME, with all hosts of the cluster"
                : "on the host: etcdctl endpoint status"),
        process.host().value());
  }

  /**
   * Quorate may watch the cluster already, and its owner may have changed the file. Then only the
   * members in it are changed, as etcd lists them now.
   */
  private FoundClusters.Cluster withAppliedFile(FoundClusters.Cluster found) {
    Optional<Cluster> watched =
        context
            .store()
            .clusters()
            .find(ClusterName.of(found.name()))
            .filter(cluster -> cluster.spec().isWatched());
    if (watched.isEmpty()) {
      return found;
    }
    SpecText file = SpecText.of(watched.get().text());
    for (ClusterSpec.Member member : watched.get().spec().members()) {
      boolean isListed =
          found.members().stream().anyMatch(it -> it.name().equals(member.name().value()));
      if (!isListed && file.spec().members().size() > 1) {
        file = file.withoutMember(member.name());
      }
    }
    if (SpecFile.parse(found.file()) instanceof SpecFile.Result.Accepted now) {
      for (ClusterSpec.Member member : now.spec().members()) {
        Optional<ClusterSpec.Member> before = file.spec().member(member.name());
        if (before.isEmpty()) {
          file = file.withMember(member.name(), member.host(), member.address());
        } else if (!before.get().host().equals(member.host())) {
          file =
              file.withMemberReplaced(
                  member.name(), member.name(), member.host(), member.address());
        }
      }
    }
    return new FoundClusters.Cluster(
        found.name(),
        found.id(),
        file.text(),
        Optional.of(watched.get().text()),
        found.members(),
        found.notes());
  }

  /** The cluster of these processes, if Quorate watches it already. */
  private Optional<Cluster> watched(List<EtcdOnHost> processes) {
    EtcdOnHost one = processes.getFirst();
    return context.store().clusters().list().stream()
        .filter(cluster -> cluster.spec().isWatched())
        .filter(
            cluster ->
                Long.toHexString(cluster.intent().foundation().clusterId()).equals(one.clusterId()))
        .filter(cluster -> cluster.spec().members().stream().anyMatch(one::lists))
        .findFirst();
  }

  /** Returns a name that says something about the cluster, if there is one. */
  private ClusterName name(List<EtcdOnHost> processes, Set<ClusterName> used) {
    Optional<Cluster> watched = watched(processes);
    if (watched.isPresent()) {
      return watched.get().name();
    }
    String token = token(processes);
    String name =
        ClusterName.ifLegal(token)
            .map(ClusterName::value)
            .filter(it -> !it.matches(USUAL_TOKEN) && it.length() <= LONGEST_NAME)
            .orElse("etcd");
    ClusterName free = ClusterName.of(name);
    for (int number = 2; used.contains(free) || isTaken(free); number++) {
      free = ClusterName.of(name + "-" + number);
    }
    return free;
  }

  private boolean isTaken(ClusterName name) {
    return context.store().clusters().find(name).isPresent();
  }
}
