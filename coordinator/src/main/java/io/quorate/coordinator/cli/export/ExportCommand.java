package io.quorate.coordinator.cli.export;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.apiv1.AccessView;
import io.quorate.coordinator.cli.cluster.ClientFiles;
import io.quorate.coordinator.cli.core.Api;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.HumanFormat;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.spec.SpecFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "export", description = "Print a configuration for another program")
public final class ExportCommand {
  private final Session session;

  public ExportCommand(Session session) {
    this.session = session;
  }

  /** The options of the exports whose program is a client of the cluster. */
  static final class CertificateOptions {
    @Option(
        names = "--out",
        paramLabel = "DIR",
        description = "also create a certificate for the program, and write it there")
    private Optional<Path> out = Optional.empty();

    @Option(
        names = "--certs",
        paramLabel = "DIR",
        description = "where the program finds these files; by default --out")
    private Optional<Path> certs = Optional.empty();

    @Option(names = "--ttl", paramLabel = "TIME", description = "how long the certificate is valid")
    private Optional<Duration> ttl = Optional.empty();

    private String directory() {
      Path directory =
          certs
              .or(() -> out)
              .orElseThrow(
                  () ->
                      usage(
                          "give --out DIR to create a certificate, or --certs DIR if you have one"));
      return plain(
          "the directory", directory.toAbsolutePath().normalize().toString(), "[\\w./@+-]+");
    }
  }

  @Command(
      name = "kubeadm",
      description = "The section for an external etcd in kubeadm's ClusterConfiguration")
  int kubeadm(
      @Parameters(paramLabel = "CLUSTER") String cluster, @Mixin CertificateOptions certificate) {
    String text = new Exports(spec(cluster)).kubeadm(certificate.directory());
    create(cluster, "kube-apiserver-etcd-client", certificate);
    return print(text);
  }

  @Command(name = "haproxy", description = "A load balancer that checks the health of the members")
  int haproxy(
      @Parameters(paramLabel = "CLUSTER") String cluster,
      @Mixin CertificateOptions certificate,
      @Option(
              names = "--bind",
              paramLabel = "ADDRESS:PORT",
              defaultValue = ":2379",
              description = "where HAProxy listens; by default :2379")
          String bind) {
    String text =
        new Exports(spec(cluster))
            .haproxy(plain("--bind", bind, "[\\w.:*\\[\\]-]*:\\d{1,5}"), certificate.directory());
    create(cluster, "haproxy", certificate);
    certificate.out.ifPresent(ClientFiles::combine);
    return print(text);
  }

  @Command(name = "hosts", description = "Lines for /etc/hosts")
  int hosts(@Parameters(paramLabel = "CLUSTER") String cluster) {
    return print(new Exports(spec(cluster)).hosts());
  }

  @Command(
      name = "dns",
      description = "Records with which etcdctl --discovery-srv finds the cluster")
  int dns(
      @Parameters(paramLabel = "CLUSTER") String cluster,
      @Option(
              names = "--domain",
              paramLabel = "DOMAIN",
              description = "by default the first of the certificates' names in the cluster file")
          Optional<String> domain) {
    ClusterSpec spec = spec(cluster);
    String chosen =
        domain
            .or(
                () ->
                    spec.certificates().names().stream()
                        .filter(name -> !Exports.isIpAddress(name))
                        .findFirst())
            .orElseThrow(() -> usage("give --domain DOMAIN"));
    return print(
        new Exports(spec).dns(plain("--domain", chosen, "[a-z0-9][a-z0-9.-]{0,200}[a-z0-9]")));
  }

  @Command(name = "prometheus", description = "A job that scrapes the metrics of the members")
  int prometheus(
      @Parameters(paramLabel = "CLUSTER") String cluster, @Mixin CertificateOptions certificate) {
    String text = new Exports(spec(cluster)).prometheus(certificate.directory());
    create(cluster, "prometheus", certificate);
    return print(text);
  }

  @Command(name = "grafana", description = "A dashboard for one cluster, or for all clusters")
  int grafana(@Parameters(arity = "0..1", paramLabel = "CLUSTER") Optional<String> cluster) {
    return print(
        cluster.map(name -> Dashboards.of(spec(name).cluster())).orElseGet(Dashboards::ofAll)
            + "\n");
  }

  /**
   * Reading the file here also checks all names and addresses, which go into other programs' files.
   */
  private ClusterSpec spec(String cluster) {
    return SpecFile.require(
        session.api().text("/v1/clusters/" + Api.encoded(cluster) + "/file"), cluster + ".yaml");
  }

  private void create(String cluster, String name, CertificateOptions options) {
    options.out.ifPresent(
        folder -> {
          AccessView.Credential credential =
              ClientFiles.create(session, cluster, name, options.ttl, folder);
          session.say(
              "Created a certificate for %s in %s. Run this command again before %s, when it expires."
                  .formatted(name, folder, HumanFormat.time(credential.notAfter())));
        });
  }

  private int print(String text) {
    session.output().text(text);
    return ExitCode.DONE.number();
  }

  /** Each program has other rules for quoting, so texts that would need it are refused. */
  private static String plain(String what, String text, String pattern) {
    if (!text.matches(pattern)) {
      throw usage("%s cannot be '%s'".formatted(what, text));
    }
    return text;
  }

  private static QuorateException usage(String sentence) {
    return Problem.of(Code.Q1404, sentence).asException();
  }
}
