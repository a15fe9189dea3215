package io.quorate.agent.converge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The coordinator seldom observes a cluster whose agents report health, so that must be true. */
class ReportedHealthTest {
  private final MemoryAgent agent = new MemoryAgent();
  private MemberConfig member;

  @BeforeEach
  void aHealthyMember() {
    member = agent.runMember();
    assertTrue(agent.converger().checkHealth(it -> true));
    assertEquals(List.of(member.id().cluster()), healthy());
  }

  @Test
  void onlyAnotherResultChangesTheReport() {
    assertFalse(agent.converger().checkHealth(it -> true));
    assertTrue(agent.converger().checkHealth(it -> false));
    assertEquals(List.of(), healthy());
  }

  @Test
  void anOldCheckDoesNotCount() {
    agent.clock.pass(Duration.ofMinutes(1));
    assertEquals(List.of(), healthy());
  }

  @Test
  void aStoppedMemberIsNotHealthyEvenBeforeTheNextCheck() {
    agent.want(member.withRun(MemberConfig.Run.STOPPED));
    agent.converge();
    assertEquals(List.of(), healthy());
  }

  private List<ClusterName> healthy() {
    return agent.converger().report().healthyClusters();
  }
}
