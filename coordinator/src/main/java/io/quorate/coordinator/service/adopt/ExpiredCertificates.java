package io.quorate.coordinator.service.adopt;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FoundEtcd;
import io.quorate.common.model.HostName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Pem;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.apiv1.ForeignCertificates;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.service.adopt.FoundMember.EtcdOnHost;
import io.quorate.coordinator.service.context.HostOperations;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Shows and replaces the certificates of members that Quorate does not manage. The client creates
 * and signs the new ones, so that their authority belongs to the owner of the cluster, and not to
 * the coordinator.
 */
public class ExpiredCertificates {
  private static final Duration TO_REPLACE = Duration.ofSeconds(60);
  private static final int LONGEST = 256 << 10;
  private static final List<String> KEYS =
      List.of("key-file", "client-key-file", "peer-key-file", "peer-client-key-file");

  private final AdoptionService adoption;
  private final HostOperations operations;

  public ExpiredCertificates(AdoptionService adoption, HostOperations operations) {
    this.adoption = adoption;
    this.operations = operations;
  }

  public ForeignCertificates find(Requests.FindCertificates request) {
    List<Finding> problems = new ArrayList<>();
    List<ForeignCertificates.Member> members =
        adoption.ask(adoption.connected(request.hosts()), problems).stream()
            .map(ExpiredCertificates::member)
            .toList();
    return new ForeignCertificates(members, problems);
  }

  private static ForeignCertificates.Member member(EtcdOnHost process) {
    return new ForeignCertificates.Member(
        process.host().value(),
        process.nameOrDefault(),
        process.etcd().launch().pid(),
        process.startedBy(),
        obstacle(process),
        process.etcd().answer().isPresent(),
        Stream.of("initial-advertise-peer-urls", "advertise-client-urls")
            .flatMap(setting -> addresses(process.setting(setting)))
            .distinct()
            .toList(),
        addresses(process.setting("initial-cluster")).distinct().toList(),
        process.etcd().certificates().stream()
            .flatMap(file -> file(process, file).stream())
            .toList());
  }

  private static Optional<String> obstacle(EtcdOnHost process) {
    if (process.isInContainer()) {
      return Optional.of(
          "it runs in a container. For a cluster of kubeadm, use kubeadm certs renew all, and then restart the static pods");
    }
    Map<String, String> uses = new HashMap<>();
    KEYS.forEach(setting -> process.file(setting).ifPresent(path -> uses.put(path, "a key")));
    for (FoundEtcd.Certificate file : process.etcd().certificates()) {
      String path = process.file(file.setting()).orElse(file.path());
      String use = file.setting().endsWith("trusted-ca-file") ? "authorities" : "a certificate";
      if (file.der().isEmpty()) {
        return Optional.of(
            path + " cannot be read by the user of etcd, contains no certificate, or is too large");
      }
      if (!uses.getOrDefault(path, use).equals(use)) {
        return Optional.of("%s contains %s and %s".formatted(path, uses.get(path), use));
      }
      uses.put(path, use);
    }
    return process.file("peer-cert-file").isPresent()
            && process.file("peer-trusted-ca-file").isEmpty()
        ? Optional.of("it has no peer-trusted-ca-file, so it would not trust a new authority")
        : Optional.empty();
  }

  /** Reads a list of URLs, which can have the names of members before them. */
  private static Stream<String> addresses(String urls) {
    return Stream.of(urls.split(",", -1))
        .flatMap(
            url -> {
              try {
                return Stream.ofNullable(URI.create(url.replaceFirst("^[^:]*=", "")).getHost());
              } catch (IllegalArgumentException e) {
                return Stream.of();
              }
            })
        .map(host -> host.replaceAll("[\\[\\]]", ""));
  }

  private static Optional<ForeignCertificates.File> file(
      EtcdOnHost process, FoundEtcd.Certificate file) {
    try {
      String pem = Pem.encode(Certificates.fromDer(Base64.getDecoder().decode(file.der())));
      String path = process.file(file.setting()).orElse(file.path());
      return Optional.of(new ForeignCertificates.File(file.setting(), path, pem, file.notAfter()));
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // the obstacle says so
    }
  }

  public ForeignCertificates.Replaced replace(HostName host, Requests.ReplaceCertificates request) {
    adoption.requireConnected(host);
    requireSmall(request);
    Operation.Task task =
        new Operation.ReplaceCertificates(
            request.unit(),
            byPath(request.certificates()),
            byPath(request.authorities()),
            request.followsOthers());
    Optional<OperationOutcome> outcome =
        operations.run(host, Optional.empty(), Optional.empty(), task, TO_REPLACE);
    if (outcome.isEmpty()) {
      throw Problem.of(Code.Q3003, "host %s has not answered".formatted(host))
          .withRemedy("quorate host describe " + host)
          .asException();
    }
    outcome
        .get()
        .failure()
        .ifPresent(
            failed -> {
              throw Problem.of(failed.code(), failed.sentence(), failed.remedy()).asException();
            });
    return new ForeignCertificates.Replaced(host.value(), request.unit());
  }

  /** Otherwise the agent would refuse the message, and end its connection each time. */
  private static void requireSmall(Requests.ReplaceCertificates request) {
    long length =
        request.unit().length()
            + Stream.concat(request.certificates().stream(), request.authorities().stream())
                .mapToLong(file -> file.path().length() + file.pem().length())
                .sum();
    if (length > LONGEST) {
      throw Problem.of(
              Code.Q1306, "all certificates together can have at most %d bytes".formatted(LONGEST))
          .withState("nothing was changed")
          .asException();
    }
  }

  private static SortedMap<String, String> byPath(List<Requests.NewFile> files) {
    SortedMap<String, String> byPath = new TreeMap<>();
    files.forEach(file -> byPath.put(file.path(), file.pem()));
    return byPath;
  }
}
