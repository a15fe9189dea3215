package io.quorate.agent.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.common.error.Problem;
import io.quorate.common.model.Operation;
import io.quorate.common.model.SignedHostConfig;
import io.quorate.common.wire.v1.FromAgent;
import io.quorate.common.wire.v1.Hello;
import io.quorate.common.wire.v1.OpenTunnel;
import io.quorate.common.wire.v1.Welcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LinkSessionTest implements LinkSession.MessageWriter, LinkSession.Listener {
  private final List<String> calls = new ArrayList<>();
  private long nanos;
  private final LinkSession session =
      new LinkSession(this, this, new UnacknowledgedOutcomes(), Optional::empty, () -> nanos);

  /** With a hello, this stream would replace the one that the agent has opened in the meantime. */
  @Test
  void aStreamThatOpensAfterTheAgentHasStoppedWaitingIsEndedWithoutAHello() {
    nanos = LinkSession.SILENCE.toNanos() + 1;
    session.tick();
    assertEquals(List.of("end", "closed"), calls);
    calls.clear();

    session.begin(Hello.getDefaultInstance());

    assertEquals(List.of("end"), calls);
  }

  @Override
  public boolean full() {
    return false;
  }

  @Override
  public void write(FromAgent message) {
    calls.add("write");
  }

  @Override
  public void end() {
    calls.add("end");
  }

  @Override
  public void closed(Optional<Problem> why) {
    calls.add("closed");
  }

  @Override
  public void welcome(Welcome welcome) {}

  @Override
  public void desired(SignedHostConfig document) {}

  @Override
  public void operation(Operation operation) {}

  @Override
  public void openTunnel(OpenTunnel wish) {}

  @Override
  public void renewCertificate() {}

  @Override
  public void coordinators(String addresses) {}

  @Override
  public void reconnectSpread(int millis) {}
}
