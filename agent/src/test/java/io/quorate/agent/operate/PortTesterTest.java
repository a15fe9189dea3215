package io.quorate.agent.operate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.agent.host.CrashPoints;
import io.quorate.agent.host.LinuxHost;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Operation;
import io.quorate.common.model.Operation.Port;
import io.quorate.common.model.OperationOutcome.Reach;
import io.quorate.common.testing.Ports;
import io.quorate.common.testing.RandomRecords;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortTesterTest {
  private static final ClusterName PROD = ClusterName.of("prod");

  private final PortTester tester =
      new PortTester(new LinuxHost(CrashPoints.NONE, InstantSource.system()));

  private Reach reach(Port port) {
    return tester.tryAll(List.of(port)).attempts().getFirst().reach();
  }

  private List<Port> open(List<Port> ports, MemberConfig... members) {
    return tester.open(new Operation.OpenPorts(PROD, ports), List.of(members)).ports();
  }

  @Test
  void aPortCanBeReachedUntilItIsClosed() {
    Port port = new Port("127.0.0.1", Ports.free());
    assertEquals(Reach.REJECTED, reach(port));

    open(List.of(port));
    assertEquals(Reach.CONNECTED, reach(port));

    assertEquals(List.of(port), open(List.of()));
    assertEquals(Reach.REJECTED, reach(port));
  }

  @Test
  void thePortOfAMemberIsNeverTaken() {
    MemberConfig member = new RandomRecords(1).memberConfig().withRun(MemberConfig.Run.RUNNING);

    open(List.of(new Port("127.0.0.1", member.endpoints().peerPort())), member);

    assertEquals(List.of(), tester.close(PROD));
  }

  @Test
  void theCoordinatorCannotAskForAnyNumberOfPorts() {
    assertThrows(
        QuorateException.class,
        () -> tester.tryAll(Collections.nCopies(31, new Port("127.0.0.1", 1))));
    assertThrows(QuorateException.class, () -> open(List.of(new Port("127.0.0.1", 0))));
  }
}
