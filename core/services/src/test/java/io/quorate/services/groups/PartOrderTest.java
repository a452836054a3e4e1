package io.quorate.services.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Self;
import io.quorate.node.Scheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartOrderTest implements Scheduler {
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Long> proposed = new ArrayList<>();
  private long applied;
  private final PartOrder order = new PartOrder(this, () -> applied);

  @Override
  public long now() {
    return 0;
  }

  @Override
  public Self.Timing timing() {
    return Self.Timing.DEFAULT;
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    timers.add(action);
  }

  @Override
  public void log(String line) {}

  private void arrive(long... indexes) {
    for (long index : indexes) {
      order.add(index, () -> proposed.add(index));
    }
  }

  @Test
  void partsThatOvertakeWaitForTheirPredecessors() {
    arrive(0, 3, 2, 1, 4);
    timers.forEach(Runnable::run);
    assertThat(proposed).containsExactly(0L, 1L, 2L, 3L, 4L);
  }

  @Test
  void predecessorMayComeThroughAnotherNode() {
    arrive(5, 6);
    applied = 5;
    order.release();
    assertThat(proposed).containsExactly(5L, 6L);
  }

  @Test
  void eachCallIsAnsweredEvenWithoutItsPredecessor() {
    arrive(5, 5);
    timers.forEach(Runnable::run);
    assertThat(proposed).containsExactly(5L, 5L);
  }
}
