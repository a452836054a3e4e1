package io.quorate.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private static final long MB = 1 << 20;

  private final HeapTrimmer trimmer = new HeapTrimmer();

  @Test
  void collectsSomeGarbageOnlyOfAnIdleNode() {
    assertThat(trimmer.isDue(10 * MB, 40 * MB)).as("first interval").isFalse();
    assertThat(trimmer.isDue(10 * MB, 50 * MB)).as("busy").isFalse();
    assertThat(trimmer.isDue(10 * MB, 50 * MB)).as("idle").isTrue();
    assertThat(trimmer.isDue(10 * MB, 12 * MB)).as("collected").isFalse();
    assertThat(trimmer.isDue(10 * MB, 12 * MB)).as("no garbage").isFalse();
  }

  @Test
  void collectsMuchGarbageOfABusyNode() {
    assertThat(trimmer.isDue(10 * MB, 130 * MB)).isFalse();
    assertThat(trimmer.isDue(10 * MB, 150 * MB)).isTrue();
  }

  @Test
  void collectsALargeHeapWhenHalfOfItIsGarbage() {
    assertThat(trimmer.isDue(500 * MB, 900 * MB)).as("busy").isFalse();
    assertThat(trimmer.isDue(500 * MB, 900 * MB)).as("idle").isFalse();
    assertThat(trimmer.isDue(500 * MB, 1000 * MB)).isTrue();
  }
}
