package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstCopyTest {
  private static final int VALUE_BYTES = 100_000;

  private final World world = new World();

  /// The number of values in each part that has any.
  private final List<Integer> parts = new ArrayList<>();

  private String copy(Duration timeOfAPart) {
    for (int i = 0; i < 22; i++) {
      var key = "key" + i;
      world.etcd.write(() -> world.etcd.put(key, "x".repeat(VALUE_BYTES)));
    }
    world.group.onStep =
        bytes -> {
          if (bytes >= VALUE_BYTES) {
            parts.add(bytes / VALUE_BYTES);
            world.sleep(timeOfAPart);
          }
        };
    return world.follow(Duration.ofMinutes(1));
  }

  @Test
  void snapshotIsReadOnceAndSentInLargeParts() {
    assertThat(copy(Duration.ofMillis(100))).isEqualTo("killed");
    world.assertEqualSides();
    assertThat(world.snapshotReads).isOne();
    assertThat(parts).containsExactly(2, 10, 10);
  }

  @Test
  void partsStaySmallOnANarrowLink() {
    assertThat(copy(Duration.ofSeconds(2))).isEqualTo("killed");
    world.assertEqualSides();
    assertThat(parts).containsOnly(2);
  }

  @Test
  void nodeWithALowLimitHasToRefuseOnlyOnePart() {
    world.group.maxStepBytes = 512 << 10;
    assertThat(copy(Duration.ZERO)).isEqualTo("killed");
    world.assertEqualSides();
    assertThat(parts).containsOnly(2, 10).containsOnlyOnce(10);
  }

  @Test
  void valueAboveTheLimitEndsTheCopy() {
    world.group.maxStepBytes = VALUE_BYTES;
    assertThat(copy(Duration.ZERO)).contains("a value of etcd is too large");
  }
}
