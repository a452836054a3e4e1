package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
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

  @Test
  void releasesKeepTheirLevels() {
    assertThat(highestOf("0.2.0")).isEqualTo(3);
    assertThat(highestOf("0.3.0")).isEqualTo(7);
  }

  private static int highestOf(String release) {
    return Arrays.stream(FeatureLevel.values())
        .filter(level -> level.release().equals(release))
        .toList()
        .getLast()
        .number();
  }
}
