package io.quorate.coordinator.api;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.HostName;
import io.quorate.coordinator.apiv1.HostView;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.service.HostService;
import io.quorate.coordinator.session.TokenTerms;
import java.util.List;
import java.util.Optional;

/** Two hosts: node-1, and node-2, which carries members. */
final class FakeHosts extends HostService {
  volatile List<String> names = List.of("node-1", "node-2");
  private final Told told;

  @SuppressWarnings("NullAway") // every method that is called is replaced below
  FakeHosts(Told told) {
    super(null, null, null, null);
    this.told = told;
  }

  @Override
  public List<HostView> all() {
    return told.answer("hosts", names.stream().map(ViewSamples::host).toList());
  }

  @Override
  public HostView host(String name) {
    return told.answer("host " + name, ViewSamples.host(name));
  }

  @Override
  public HostView.Token token(TokenTerms terms, Caller by) {
    return told.answer(
        "token " + terms.subject(),
        new HostView.Token(
            "secret",
            terms.onlyHost().map(HostName::value),
            terms.count(),
            ViewSamples.NOW.plus(terms.lifetime()),
            "coordinator.example:7443",
            "sha256:" + ViewSamples.DIGEST,
            "true; echo secret | $(test \"$(id -u)\" = 0 || echo sudo) quorate-agent join"
                + " --coordinator 'coordinator.example:7443' --pin sha256:"
                + ViewSamples.DIGEST));
  }

  @Override
  public HostView revoke(String name, boolean withMembers, Caller by) {
    if (name.equals("node-2") && !withMembers) {
      throw Problem.of(Code.Q1211, "host node-2 carries members of prod")
          .withState("nothing was changed")
          .asException();
    }
    return told.answer(
        "revoke " + name + (withMembers ? " with members" : ""), ViewSamples.host(name));
  }

  @Override
  public HostView.Stage drain(String name, List<String> to, Caller by) {
    return told.answer(
        "drain " + name + " " + to,
        new HostView.Stage(
            name, Optional.of(FakeServices.begun()), List.of("prod"), "etcd-1 moves to node-4"));
  }

  @Override
  public HostView.Stage readdress(String name, String address, Caller by) {
    return told.answer(
        "readdress " + name + " " + address,
        new HostView.Stage(name, Optional.of(FakeServices.begun()), List.of("prod"), ""));
  }
}
