package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FeatureLevelTest {
  @Test
  void numbersHaveNoGaps() {
    int expected = 1;
    for (var level : FeatureLevel.values()) {
      assertThat(level.number()).isEqualTo(expected++);
    }
    assertThat(FeatureLevel.UNDERSTOOD).isEqualTo(FeatureLevel.values().length);
  }
}
