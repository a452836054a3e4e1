package io.quorate.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Self;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
  private static final long PEER = 1;

  private final List<String> changes = new ArrayList<>();
  private final FailureDetector detector =
      new FailureDetector(
          Self.Timing.DEFAULT,
          _ -> 0,
          (node, isDown) -> changes.add(node + (isDown ? " down" : " up")));

  @BeforeEach
  void link() {
    detector.add(PEER);

    detector.onSuspicion(PEER, Suspicion.WITHDRAWN);
  }

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      detector.tick();
    }
  }

  @Test
  void silenceOfAnElectionTimeoutIsReportedOnce() {
    tick(4);
    assertThat(changes).isEmpty();
    tick(20);
    detector.onHeard(PEER);
    detector.onHeard(PEER);
    assertThat(changes).containsExactly("1 down", "1 up");
  }
}
