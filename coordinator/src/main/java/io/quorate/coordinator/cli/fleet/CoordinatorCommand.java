package io.quorate.coordinator.cli.fleet;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.apiv1.AuthoritiesView;
import io.quorate.coordinator.apiv1.AuthoritiesView.Client;
import io.quorate.coordinator.apiv1.AuthoritiesView.Phase;
import io.quorate.coordinator.apiv1.CoordinatorsView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.cli.core.Confirmation;
import io.quorate.coordinator.cli.core.ExitCode;
import io.quorate.coordinator.cli.core.PollDelay;
import io.quorate.coordinator.cli.core.ReportedError;
import io.quorate.coordinator.cli.core.Session;
import io.quorate.coordinator.cli.screen.AuthoritiesScreen;
import io.quorate.coordinator.cli.screen.ErrorScreen;
import io.quorate.coordinator.cli.screen.ScreenText;
import io.quorate.coordinator.cli.screen.Table;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "coordinator",
    description = "List, add and remove coordinators, and replace their authorities")
public final class CoordinatorCommand {
  private static final String PATH = "/v1/coordinator/authorities";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Session session;

  public CoordinatorCommand(Session session) {
    this.session = session;
  }

  @Command(name = "list", description = "List the coordinators, and which one is active")
  int list() {
    return showAll(session.api().get("/v1/coordinators", CoordinatorsView.class));
  }

  @Command(name = "add", description = "Allow another coordinator to use the store in etcd")
  int add(@Parameters(paramLabel = "HOST:PORT") String address) {
    int exit = change("add", address);
    session.say(
        "Copy store.json and store.key from the data directory of a coordinator to the new one.");
    session.say(
        "Then start it with the settings 'store: etcd' and 'advertise: %s'.".formatted(address));
    return exit;
  }

  @Command(name = "remove", description = "Remove a coordinator that is not active")
  int remove(
      @Parameters(paramLabel = "HOST:PORT") String address,
      @Option(
              names = {"-y", "--yes"},
              description = "do not ask")
          boolean yes) {
    if (!new Confirmation(session.terminal())
        .ordinary("Remove the coordinator %s?".formatted(address), yes)) {
      return ExitCode.FAILED.number();
    }
    int exit = change("remove", address);
    session.say("Its machine still has the key of the store. Delete its data directory.");
    return exit;
  }

  private int change(String verb, String address) {
    return showAll(
        session
            .api()
            .post(
                "/v1/coordinators/" + verb,
                new Requests.CoordinatorAddress(address),
                CoordinatorsView.class));
  }

  private int showAll(CoordinatorsView view) {
    session
        .output()
        .list(
            view,
            view.coordinators(),
            CoordinatorsView.Instance::address,
            paper -> draw(paper, view));
    return ExitCode.DONE.number();
  }

  private static void draw(ScreenText paper, CoordinatorsView view) {
    Table table = Table.of("COORDINATOR", "STATE", "VERSION");
    view.coordinators()
        .forEach(
            each ->
                table
                    .cell(each.address())
                    .cell(each.state().name().toLowerCase(Locale.ROOT))
                    .cell(each.version().orElse("-"))
                    .end());
    table.draw(paper);
    paper.line(
        "store: " + view.store() + view.storeCluster().map(name -> ", cluster " + name).orElse(""));
    view.findings().forEach(finding -> paper.line(ErrorScreen.finding(paper, finding)));
  }

  @Command(
      name = "authorities",
      description =
          "Show the certificate authorities, and the hosts and operators that do not have them")
  int authorities() {
    show(fetch());
    return ExitCode.DONE.number();
  }

  @Command(
      name = "rotate-authority",
      description = {
        "Replace the certificate authorities of coordinator, agents and operators",
        "",
        "First, new authorities are trusted besides the old ones, and agents renew their certificates. Then each operator runs 'quorate operator renew', and you remove the old authorities with --finish. No etcd is restarted."
      })
  int rotateAuthority(
      @Option(
              names = "--finish",
              description = "remove the old authorities; after --revert, the new ones")
          boolean finish,
      @Option(names = "--revert", description = "return to the old authorities") boolean revert,
      @Option(
              names = "--accept",
              paramLabel = "NAME",
              split = ",",
              description = "with --finish: hosts.locked-out, operators.locked-out")
          List<String> accept,
      @Option(names = "--detach", description = "do not wait for the agents") boolean detach,
      @Option(
              names = "--timeout",
              paramLabel = "TIME",
              description = "how long to wait for the agents; by default 3m")
          Optional<Duration> timeout,
      @Option(
              names = {"-y", "--yes"},
              description = "do not ask")
          boolean yes) {
    List<String> accepted = accept == null ? List.of() : accept;
    if (finish && revert) {
      throw Problem.of(Code.Q1404, "give either --finish or --revert").asException();
    }
    if (!finish && !accepted.isEmpty()) {
      throw Problem.of(Code.Q1404, "--accept needs --finish").asException();
    }
    if (!new Confirmation(session.terminal())
        .ordinary(question(fetch().phase(), finish, revert), yes)) {
      return ExitCode.FAILED.number();
    }
    AuthoritiesView changed =
        finish
            ? session
                .api()
                .post(
                    PATH + "/finish",
                    new Requests.RemoveAuthorities(accepted),
                    AuthoritiesView.class)
            : session.api().post(PATH + (revert ? "/revert" : "/start"), AuthoritiesView.class);
    session.say("Make a new backup of the coordinator after this command.");
    renewOwnFiles();
    if (!detach) {
      awaitAgents(changed, timeout.orElse(TIMEOUT));
    }
    show(fetch());

    return ExitCode.DONE.number();
  }

  private static String question(Phase phase, boolean finish, boolean revert) {
    if (finish) {
      return "Remove the coordinator's %s authorities? You cannot undo this."
          .formatted(phase == Phase.REVERTING ? "new" : "old");
    }
    return "Give all hosts certificates from %s authorities?".formatted(revert ? "the old" : "new");
  }

  private void renewOwnFiles() {
    session.reconnect(); // the coordinator itself has just renewed the first operator's files
    try {
      OwnCertificate.renew(session);
    } catch (QuorateException | ReportedError e) {
      // The present files still work, so the command continues.
      session.say("! %s      fix: quorate operator renew".formatted(e.getMessage()));
    }
  }

  /**
   * Waits for the agents that were connected at the change. Each of them disconnects for a moment
   * to renew.
   */
  private void awaitAgents(AuthoritiesView changed, Duration timeout) {
    Set<String> waiting =
        changed.hosts().stream()
            .filter(host -> host.connected() && host.state() != AuthoritiesView.State.LOCKED_OUT)
            .map(Client::name)
            .collect(Collectors.toCollection(HashSet::new));
    if (!waiting.isEmpty()) {
      session.say("Waiting until the connected agents have renewed their certificates.");
    }
    long start = System.nanoTime();
    while (!waiting.isEmpty()) {
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
        throw Problem.of(Code.Q1403, "not all agents have renewed their certificates yet")
            .withState("the coordinator continues to ask them")
            .withRemedy("to see which ones: quorate coordinator authorities")
            .withRemedy("on these hosts: journalctl -u quorate-agent")
            .asException();
      }
      PollDelay.second();
      waiting.retainAll(fetch().hosts().stream().map(Client::name).collect(Collectors.toSet()));
    }
  }

  private AuthoritiesView fetch() {
    return session.api().get(PATH, AuthoritiesView.class);
  }

  private void show(AuthoritiesView view) {
    session.output().one(view, view.pin(), paper -> AuthoritiesScreen.draw(paper, view));
  }
}
