package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import org.junit.jupiter.api.Test;

/// A leader with a lease answers a barrier as of the start of its turn.
class BarrierDateTest extends LocalReadsFixture {
  BarrierDateTest() {
    super(Raft.PROTOCOL);
  }

  /// The leader is paused before its first reading of the clock, then before its second, and so on.
  /// During the pause, the other nodes elect a leader and write.
  @Test
  void pauseWithinATurnMakesNoBoundedReadTooOld() {
    scenario.calls.await(
        scenario.calls.switchGroup(
            site(1), ChangeScenario.switching("a", "").setLeaderLeaseMillis(500)));
    for (int readings = 0; readings < 6; readings++) {
      scenario.lead(site(1), GROUP_A);
      run(SECOND);
      isolate(1);
      get(1);
      long resumesAt = now() + 6 * SECOND;
      site(1).host.pauseAfterReadings(readings, 6 * SECOND);
      assertThat(timeOf(put(2))).isLessThan(4 * SECOND);
      run(resumesAt - now() + 100 * MILLISECOND);

      var responses = getBounded(1, SECOND);
      run(100 * MILLISECOND);
      assertThat(responses).as("a read without the put of two seconds ago").isEmpty();
      scenario.world.network().heal();
      run(3 * SECOND);
    }
  }
}
