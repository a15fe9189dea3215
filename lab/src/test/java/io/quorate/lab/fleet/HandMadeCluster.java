package io.quorate.lab.fleet;

import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.CertificateTemplate.Usage;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pem;
import io.quorate.lab.EtcdReleases;
import io.quorate.lab.Lab;
import io.quorate.lab.LabCommands;
import io.quorate.lab.LabHost;
import io.quorate.lab.WritingClient;
import io.quorate.lab.WritingProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An etcd cluster that was set up without Quorate, as the guides of operators show it. All members
 * share one certificate, and each is started in another way.
 */
final class HandMadeCluster {
  private static final Duration YEARS = Duration.ofDays(3650);
  private static final String FILES = "/etc/etcd/ssl/";

  /** The units, one for each host. */
  static final List<String> UNITS = List.of("etcd.service", "etcd2.service", "etcd-k8s.service");

  /** The members, one on each host. */
  static final List<String> NAMES = List.of("etcd-h1", "NODE2", "k8s_master");

  private final List<LabHost> hosts;
  private final boolean usesTls;
  private Map<String, String> files;

  private HandMadeCluster(List<LabHost> hosts, boolean usesTls) {
    this.hosts = hosts;
    this.usesTls = usesTls;
    this.files = certificates(Instant.now());
  }

  /** Starts a member on each of three hosts. */
  static HandMadeCluster start(List<LabHost> hosts, EtcdReleases.Archive release) {
    return start(hosts, release, true);
  }

  static HandMadeCluster startWithoutTls(List<LabHost> hosts, EtcdReleases.Archive release) {
    return start(hosts, release, false);
  }

  private static HandMadeCluster start(
      List<LabHost> hosts, EtcdReleases.Archive release, boolean usesTls) {
    HandMadeCluster cluster = new HandMadeCluster(hosts, usesTls);
    for (LabHost host : hosts) {
      install(host, release);
    }
    cluster.writeFiles();
    cluster.withEnvironmentFile(hosts.get(0));
    cluster.withFlags(hosts.get(1));
    cluster.withShell(hosts.get(2));
    for (int i = 0; i < hosts.size(); i++) {
      hosts.get(i).run("systemctl", "enable", "--now", "--no-block", UNITS.get(i)).orThrow();
    }
    for (int i = 0; i < hosts.size(); i++) {
      hosts.get(i).run("systemctl", "start", UNITS.get(i)).orThrow();
    }
    return cluster;
  }

  /** Installs the programs as {@code /opt/bin/etcd} and {@code /opt/bin/etcd3}. */
  static void install(LabHost host, EtcdReleases.Archive release) {
    host.run("mkdir", "-p", "/opt/bin").orThrow();
    LabCommands.run(
            List.of(
                "tar",
                "-C",
                host.file("/opt/bin").toString(),
                "--strip-components=1",
                "--no-same-owner",
                "-xzf",
                release.path().toString()),
            Map.of(),
            Duration.ofMinutes(1))
        .orThrow();
    host.run("cp", "/opt/bin/etcd", "/opt/bin/etcd3").orThrow();
    host.run("install", "-d", "-o", "etcd", "-m", "0700", "/var/lib/etcd/data", "/var/lib/etcd/wal")
        .orThrow();
  }

  private void writeFiles() {
    for (LabHost host : hosts) {
      files.forEach((name, text) -> host.write(FILES + name, text));
      host.run("chown", "-R", "etcd", FILES).orThrow();
    }
  }

  /**
   * Gives all members certificates that expired long ago, and restarts them. They run then, but the
   * cluster does not serve.
   */
  void letCertificatesExpire() {
    for (int i = 0; i < hosts.size(); i++) {
      hosts.get(i).run("systemctl", "stop", UNITS.get(i)).orThrow();
    }
    files = certificates(Instant.now().minus(YEARS).minus(Duration.ofDays(1)));
    writeFiles();
    for (int i = 0; i < hosts.size(); i++) {
      hosts.get(i).run("systemctl", "start", "--no-block", UNITS.get(i)).orThrow();
    }
    for (LabHost host : hosts) {
      String program = "readlink /proc/$(systemctl show -P MainPID %s)/exe".formatted(unitOf(host));
      Await.until(
          "etcd runs on " + host,
          Await.PATIENCE,
          () -> host.run("sh", "-c", program).out().contains("/opt/bin/etcd"),
          () -> host.run("systemctl", "status", unitOf(host)).out());
    }
  }

  /** Clients use the same files as the members, and somebody has replaced these. */
  void readFiles() {
    Map<String, String> now = new TreeMap<>();
    files
        .keySet()
        .forEach(name -> now.put(name, hosts.getFirst().run("cat", FILES + name).orThrow()));
    files = now;
  }

  private Map<String, String> certificates(Instant now) {
    KeyAlgorithm rsa = KeyAlgorithm.parse("rsa-2048");
    Authority authority = Authority.create("etcd-ca", rsa, YEARS, now);
    KeyPair key = Keys.generate(rsa);
    List<String> names =
        Stream.concat(Stream.of("127.0.0.1"), hosts.stream().map(LabHost::address)).toList();
    CertificateTemplate all =
        CertificateTemplate.of("etcd", Duration.ofDays(300), Usage.SERVER, Usage.CLIENT)
            .withNames(names);
    return Map.of(
        "ca.pem", Pem.encode(authority.certificate()),
        "etcd.pem", Pem.encode(authority.issue(all, key.getPublic(), now)),
        "etcd-key.pem", Keys.toPem(key.getPrivate()));
  }

  /** Returns the settings of a member as environment variables. */
  private String variables(LabHost host) {
    String members =
        hosts.stream()
            .map(each -> "%s=https://%s:2380".formatted(nameOf(each), each.address()))
            .collect(Collectors.joining(","));
    String variables =
        """
    ETCD_NAME=%1$s
    ETCD_DATA_DIR=/var/lib/etcd/data/default.etcd
    ETCD_WAL_DIR=/var/lib/etcd/wal/log
    ETCD_LISTEN_PEER_URLS=https://%2$s:2380
    ETCD_LISTEN_CLIENT_URLS=https://%2$s:2379,http://127.0.0.1:2379
    ETCD_ADVERTISE_CLIENT_URLS=https://%2$s:2379
    ETCD_INITIAL_ADVERTISE_PEER_URLS=https://%2$s:2380
    ETCD_INITIAL_CLUSTER=%3$s
    ETCD_INITIAL_CLUSTER_TOKEN=k8s
    ETCD_CERT_FILE=/etc/etcd/ssl/etcd.pem
    ETCD_KEY_FILE=/etc/etcd/ssl/etcd-key.pem
    ETCD_TRUSTED_CA_FILE=/etc/etcd/ssl/ca.pem
    ETCD_CLIENT_CERT_AUTH=true
    ETCD_PEER_CERT_FILE=/etc/etcd/ssl/etcd.pem
    ETCD_PEER_KEY_FILE=/etc/etcd/ssl/etcd-key.pem
    ETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/ssl/ca.pem
    ETCD_PEER_CLIENT_CERT_AUTH=true
    ETCD_HEARTBEAT_INTERVAL=150
    ETCD_ELECTION_TIMEOUT=1500
    """
            .formatted(nameOf(host), host.address(), members);
    return usesTls
        ? variables
        : variables
            .lines()
            .filter(line -> !line.contains("_FILE=") && !line.contains("CERT_AUTH"))
            .map(line -> line.replace("https:", "http:") + "\n")
            .collect(Collectors.joining());
  }

  private String nameOf(LabHost host) {
    return NAMES.get(hosts.indexOf(host));
  }

  private void withEnvironmentFile(LabHost host) {
    host.write("/etc/etcd/cfg/etcd.conf", variables(host));
    unit(
        host,
        UNITS.get(0),
        """
        Type=notify
        User=etcd
        EnvironmentFile=/etc/etcd/cfg/etcd.conf
        ExecStart=/opt/bin/etcd
        """);
  }

  /**
   * Restarts the first member with a YAML file instead of its variables, and waits until it serves.
   */
  void useYamlFile() {
    LabHost host = hosts.getFirst();
    String plain =
        variables(host)
            .lines()
            .filter(line -> !line.contains("_FILE=") && !line.contains("CERT_AUTH"))
            .map(line -> line.substring("ETCD_".length()).split("=", 2))
            .map(
                parts ->
                    "%s: %s\n"
                        .formatted(parts[0].toLowerCase(Locale.ROOT).replace('_', '-'), parts[1]))
            .collect(Collectors.joining());
    String tls =
        """
        %s-transport-security:
          cert-file: /etc/etcd/ssl/etcd.pem
          key-file: /etc/etcd/ssl/etcd-key.pem
          trusted-ca-file: /etc/etcd/ssl/ca.pem
          client-cert-auth: true
        """;
    host.write("/etc/etcd/etcd.conf.yml", plain + tls.formatted("client") + tls.formatted("peer"));
    unit(
        host,
        UNITS.getFirst(),
        """
        Type=notify
        User=etcd
        ExecStart=/opt/bin/etcd --config-file=/etc/etcd/etcd.conf.yml
        """);
    host.run("systemctl", "restart", UNITS.getFirst()).orThrow();
  }

  private void withFlags(LabHost host) {
    // The variables have names that etcd does not know, so only the flags count.
    String onlyTls = variables(host).replace(",http://127.0.0.1:2379", "");
    host.write("/etc/sysconfig/etcd2", onlyTls.replace("ETCD_", "MY_"));
    String flags =
        onlyTls
            .lines()
            .map(line -> line.substring("ETCD_".length(), line.indexOf('=')))
            .map(
                name ->
                    "--%s=${MY_%s}"
                        .formatted(name.toLowerCase(Locale.ROOT).replace('_', '-'), name))
            .collect(Collectors.joining(" "));
    unit(
        host,
        UNITS.get(1),
        """
        Type=notify
        User=etcd
        EnvironmentFile=/etc/sysconfig/etcd2
        ExecStart=/usr/bin/ionice -c2 -n0 /opt/bin/etcd3 %s
        """
            .formatted(flags));
  }

  private void withShell(LabHost host) {
    // etcd refuses to start if a setting is a flag and a variable.
    host.write("/etc/etcd/etcd.env", variables(host).replace("ETCD_NAME", "NODE"));
    unit(
        host,
        UNITS.get(2),
        """
        Type=notify
        NotifyAccess=all
        EnvironmentFile=/etc/etcd/etcd.env
        ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /opt/bin/etcd --name=\\"${NODE}\\""
        """);
  }

  private static void unit(LabHost host, String name, String service) {
    host.write(
        "/etc/systemd/system/" + name,
        "[Service]\n%sRestart=always\n\n[Install]\nWantedBy=multi-user.target\n"
            .formatted(service));
    host.run("systemctl", "daemon-reload").orThrow();
  }

  /** Starts a client that writes 100 times per second, and knows nothing of Quorate. */
  WritingProcess startWriting(Lab lab, Path directory) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(directory.resolve(file.getKey()), file.getValue());
    }
    return startWriting(
        lab,
        new WritingClient.Tls(
            directory.resolve("ca.pem"),
            directory.resolve("etcd.pem"),
            directory.resolve("etcd-key.pem")),
        "k8s");
  }

  WritingProcess startWriting(Lab lab, WritingClient.Tls tls, String prefix) {
    return startWriting(lab, Optional.of(tls), prefix);
  }

  WritingProcess startWritingWithoutTls(Lab lab) {
    return startWriting(lab, Optional.empty(), "http");
  }

  private WritingProcess startWriting(Lab lab, Optional<WritingClient.Tls> tls, String prefix) {
    String scheme = tls.isPresent() ? "https" : "http";
    return WritingProcess.start(
        lab,
        new WritingClient.Settings(
            hosts.stream()
                .map(host -> URI.create("%s://%s:2379".formatted(scheme, host.address())))
                .toList(),
            tls,
            100,
            true,
            prefix));
  }

  /** Tries to write with the certificate of {@link #startWriting(Lab, Path)}. */
  boolean acceptsOldClients(Lab lab, Path directory) {
    return lab.run(
            Duration.ofSeconds(30),
            Etcdctl.program(lab.directory().resolve("fleet")),
            "--command-timeout=5s",
            "--insecure-skip-tls-verify",
            "--cert=" + directory.resolve("etcd.pem"),
            "--key=" + directory.resolve("etcd-key.pem"),
            "--endpoints=https://%s:2379".formatted(hosts.getFirst().address()),
            "put",
            "old",
            "client")
        .succeeded();
  }

  /** Returns the units that run on each host, and start after a boot. There must be one. */
  List<String> unitsInUse() {
    return hosts.stream()
        .map(
            host -> {
              String own = unitOf(host);
              return Stream.of(own, "etcd@k8s.service")
                  .filter(
                      unit ->
                          host.run("systemctl", "is-active", unit).succeeded()
                              || host.run("systemctl", "is-enabled", unit).succeeded())
                  .collect(Collectors.joining(" "));
            })
        .toList();
  }

  /** Returns the process id of each member, in whichever unit it runs. It is empty if none runs. */
  List<String> processes() {
    return hosts.stream()
        .map(
            host ->
                host.run("systemctl", "show", "-P", "MainPID", unitOf(host), "etcd@k8s.service")
                    .orThrow()
                    .lines()
                    .filter(id -> !id.isEmpty() && !id.equals("0"))
                    .collect(Collectors.joining(" ")))
        .toList();
  }

  private String unitOf(LabHost host) {
    return UNITS.get(hosts.indexOf(host));
  }
}
