package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `-Dusers.from=SEED` chooses other seeds, and `-Dusers.seeds=N` more of them.
@Tag("slow")
class AuthSimulationTest {
  @Test
  void lostRightsStayLostUnderFaults() {
    long first = Long.getLong("users.from", 0);
    int runs = Integer.getInteger("users.seeds", 25);
    int lost = 0;
    for (long seed = first; seed < first + runs; seed++) {
      var report = AuthSimulation.run(seed, Profile.SWARM, 8 * Scenario.SECOND, Trace.NONE);
      assertThat(report.violation()).as("seed %s", seed).isNull();
      lost += report.coverage().getOrDefault("right lost", 0);
    }
    assertThat(lost).isGreaterThan(10 * runs);
  }
}
