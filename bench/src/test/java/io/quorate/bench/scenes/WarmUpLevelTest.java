package io.quorate.bench.scenes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WarmUpLevelTest {
  private static List<Double> rising(int laps, double factor) {
    return IntStream.range(0, laps).mapToObj(lap -> 1_000 * Math.pow(factor, lap)).toList();
  }

  @Test
  void ratesAreLevelOnceTwoMinutesAreAlike() {
    assertThat(WarmUp.isLevel(rising(11, 1))).isFalse();
    assertThat(WarmUp.isLevel(rising(12, 1))).isTrue();
  }

  @Test
  void oneSlowLapDoesNotHideARise() {
    var means = new ArrayList<>(rising(30, 1.01));
    means.add(100.0);

    assertThat(WarmUp.isLevel(means)).isFalse();
  }
}
