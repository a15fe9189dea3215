package io.quorate.coordinator.cli.screen;

import io.quorate.coordinator.apiv1.AuthoritiesView;
import io.quorate.coordinator.apiv1.AuthoritiesView.Client;
import io.quorate.coordinator.apiv1.AuthoritiesView.Phase;
import io.quorate.coordinator.apiv1.AuthoritiesView.State;

/** Shows the coordinator's own authorities, and what remains to be done to replace them. */
public final class AuthoritiesScreen {
  private AuthoritiesScreen() {}

  public static void draw(ScreenText paper, AuthoritiesView view) {
    paper.line(
        switch (view.phase()) {
          case STABLE ->
              "The coordinator's authorities (set %d) are valid until %s."
                  .formatted(view.number(), HumanFormat.time(view.notAfter()));
          case REPLACING ->
              "The coordinator changes to new authorities (set %d), and still trusts the old ones."
                  .formatted(view.number());
          case REVERTING ->
              "The coordinator returns to its old authorities (set %d), and still trusts the new ones."
                  .formatted(view.number());
        });
    paper.line("Pin: " + view.pin());
    if (view.hosts().isEmpty() && view.operators().isEmpty()) {
      paper.line("All hosts and operators are up to date.");
    } else {
      Table table = Table.of("KIND", "NAME", "STATE", "WHAT TO DO");
      view.hosts()
          .forEach(
              it -> table.cell("host").cell(it.name()).cell(state(it)).cell(forHost(it)).end());
      view.operators()
          .forEach(
              it ->
                  table
                      .cell("operator")
                      .cell(it.name())
                      .cell(state(it))
                      .cell(forOperator(it))
                      .end());
      table.draw(paper);
    }
    if (view.phase() != Phase.STABLE) {
      paper.line(
          "To remove the %s authorities: quorate coordinator rotate-authority --finish"
              .formatted(view.phase() == Phase.REVERTING ? "new" : "old"));
    }
  }

  private static String state(Client client) {
    return switch (client.state()) {
      case OUTDATED_TRUST -> "outdated list of authorities";
      case OUTDATED_CERTIFICATE -> "needs a new certificate";
      case LOCKED_OUT -> "locked out";
    };
  }

  private static String forHost(Client host) {
    if (host.state() == State.LOCKED_OUT) {
      return "let it join again: quorate explain Q1217";
    }
    return host.connected()
        ? "wait; if nothing changes, read its agent's log or upgrade it"
        : "start its agent";
  }

  private static String forOperator(Client operator) {
    return operator.state() == State.LOCKED_OUT
        ? "quorate operator add %s --role ROLE --out DIR".formatted(operator.name())
        : "as %s: quorate operator renew".formatted(operator.name());
  }
}
