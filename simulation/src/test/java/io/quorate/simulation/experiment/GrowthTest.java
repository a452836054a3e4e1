package io.quorate.simulation.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.experiment.Growth.Load;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GrowthTest {
  private static final long NANOS = 500_000_000;

  @Test
  void placementKeepsTheWorkOfANodeWhileTheClusterGrows() {
    var small = new Growth(1, 3, Raft.PROTOCOL, 3).measure(Load.AT_A_REPLICA, NANOS);
    var large = new Growth(1, 6, Raft.PROTOCOL, 3).measure(Load.AT_A_REPLICA, NANOS);

    assertThat(small.flushes()).isGreaterThan(Growth.CALLS);
    assertThat(large.flushes() / small.flushes()).isBetween(0.7, 1.3);
    assertThat(large.bytes() / small.bytes()).isBetween(0.7, 1.3);
  }
}
