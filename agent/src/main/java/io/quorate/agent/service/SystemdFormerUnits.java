package io.quorate.agent.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.host.Host;
import io.quorate.agent.host.Layout;
import io.quorate.agent.service.ServiceManager.ServiceState;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Implements {@link FormerUnits} with {@code systemctl}.
 *
 * <p>An enabled unit has a link in a directory of systemd, and the name of the link decides which
 * unit starts. This class renames the link, which happens at one moment. {@code systemctl disable}
 * would remove the whole unit if its file is a link, too.
 */
final class SystemdFormerUnits implements FormerUnits {
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9@:._\\\\-]{0,200}\\.service");

  /** A program or a part of a command line, and not a word such as {@code --etcd-servers}. */
  private static final Pattern ETCD =
      Pattern.compile("(^|[\\s=/\"'])etcd(-?v?[0-9][0-9.]*)?($|[\\s;\"'])");

  private static final Pattern CONFIG_FILE =
      Pattern.compile("(?:config-file|ETCD_CONFIG_FILE)[= ]\"?(/[^\\s\"';]+)");

  private static final Pattern ENVIRONMENT_FILE = Pattern.compile("(/\\S+) \\(");

  private static final String TARGET = "multi-user.target";

  /** What other units can say about this one, apart from the order in which they start. */
  private static final List<String> DEPENDENTS =
      List.of("RequiredBy", "RequisiteOf", "WantedBy", "BoundBy", "ConsistsOf", "TriggeredBy");

  private final Host host;
  private final Layout layout;
  private final Systemctl systemctl;

  SystemdFormerUnits(Host host, Layout layout, Systemctl systemctl) {
    this.host = host;
    this.layout = layout;
    this.systemctl = systemctl;
  }

  @Override
  public ServiceState state(String unit) throws IOException {
    ServiceState state = systemctl.state(systemctl.show(plain(unit)));
    return new ServiceState(
        state.state(), isEnabled(unit), state.restarts(), state.process(), state.exitCode());
  }

  @Override
  public void requireReplaceable(String unit) throws IOException {
    Map<String, String> shown = requireEtcd(unit);
    if (!isEnabled(unit)) {
      throw problem("%s does not start at boot by multi-user.target", unit)
          .withRemedy("on the host: systemctl enable " + unit)
          .asException();
    }
    Optional<String> dependent =
        DEPENDENTS.stream()
            .flatMap(property -> Stream.of(shown.getOrDefault(property, "").split(" ", -1)))
            .filter(name -> !name.isEmpty() && !name.equals(TARGET))
            .findFirst();
    if (dependent.isPresent()) {
      throw problem(
              printable(dependent.get())
                  + " depends on %s, which will not run any more. Only After= may stay there",
              unit)
          .asException();
    }
  }

  @Override
  public void requireUseOfFiles(FormerUnit former) throws IOException {
    String user = requireEtcd(former.name()).getOrDefault("User", "");
    if (!user.isEmpty() && !user.equals("root") && !user.equals(former.user())) {
      throw Problem.of(
              Code.Q2017,
              "%s does not run as %s".formatted(former.name(), printable(former.user())))
          .asException();
    }
    requireNamed(former.name(), former.files().values());
  }

  @Override
  public void requireNamed(String unit, Collection<String> files) throws IOException {
    String definition = definition(requireEtcd(unit));
    for (String file : files) {
      if (!definition.contains(file)) {
        throw Problem.of(
                Code.Q2017, "%s does not name the file %s".formatted(unit, printable(file)))
            .withRemedy("write the whole path in the unit, or in the file with its settings")
            .asException();
      }
    }
  }

  /** Everything that can contain the settings of etcd. */
  private String definition(Map<String, String> shown) throws IOException {
    StringBuilder text = new StringBuilder();
    text.append(shown.getOrDefault("ExecStart", "")).append('\n');
    text.append(shown.getOrDefault("Environment", "")).append('\n');
    Matcher environment = ENVIRONMENT_FILE.matcher(shown.getOrDefault("EnvironmentFiles", ""));
    while (environment.find()) {
      text.append(content(environment.group(1))).append('\n');
    }
    Matcher configuration = CONFIG_FILE.matcher(text.toString());
    while (configuration.find()) {
      text.append(content(configuration.group(1))).append('\n');
    }
    return text.toString();
  }

  private String content(String file) {
    try {
      return new String(host.read(Path.of(file)), UTF_8);
    } catch (IOException e) {
      return ""; // the caller says which path it has not found
    }
  }

  @Override
  public void start(String unit) throws IOException {
    var unused = requireEtcd(unit);
    systemctl.resetFailures(unit);
    systemctl.require("start", "--no-block", unit);
  }

  @Override
  public void stop(String unit) throws IOException {
    var unused = requireEtcd(unit);
    systemctl.require("stop", "--no-block", unit);
  }

  @Override
  public void restart(String unit) throws IOException {
    var unused = requireEtcd(unit);
    systemctl.resetFailures(unit);
    systemctl.require("restart", "--no-block", unit);
  }

  @Override
  public void disable(String unit) throws IOException {
    host.removeTree(link(plain(unit)));
    systemctl.require("daemon-reload");
  }

  @Override
  public void replaceAtBoot(String unit, ClusterName cluster) throws IOException {
    exchange(plain(unit), SystemdManager.unit(cluster));
  }

  @Override
  public void returnAtBoot(ClusterName cluster, String unit) throws IOException {
    var unused = requireEtcd(unit);
    exchange(SystemdManager.unit(cluster), unit);
  }

  private void exchange(String from, String to) throws IOException {
    if (isEnabled(to)) {
      host.removeTree(link(from));
    } else {
      Path file = Path.of(systemctl.show(to).getOrDefault("FragmentPath", ""));
      host.link(link(from), file);
      host.rename(link(from), link(to));
    }
    systemctl.require("daemon-reload");
  }

  private boolean isEnabled(String unit) throws IOException {
    return host.readLink(link(unit)).isPresent();
  }

  private Path link(String unit) {
    return layout.units().resolve(TARGET + ".wants").resolve(unit);
  }

  private Map<String, String> requireEtcd(String unit) throws IOException {
    Map<String, String> shown = systemctl.show(plain(unit));
    if (!ETCD.matcher(shown.getOrDefault("ExecStart", "")).find()) {
      throw problem("the unit %s does not start etcd", unit).asException();
    }
    return shown;
  }

  /** Quorate's own units are not former ones. */
  private static String plain(String unit) {
    if (!NAME.matcher(unit).matches() || unit.startsWith("etcd@")) {
      throw problem("%s is not the name of a former unit", unit).asException();
    }
    return unit;
  }

  private static String printable(String name) {
    return name.replaceAll("[^A-Za-z0-9@:._/-]", "?");
  }

  private static Problem problem(String sentence, String unit) {
    return Problem.of(Code.Q2018, sentence.formatted(printable(unit)));
  }
}
