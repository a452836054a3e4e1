package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimesTest {
  /// The upper bounds of the histogram's buckets are 100, 200, 400 and 800 ns.
  @ParameterizedTest
  @CsvSource({
    "-5, 0",
    "0, 0",
    "1, 0",
    "100, 0",
    "101, 1",
    "200, 1",
    "201, 2",
    "400, 2",
    "401, 3",
    "800, 3",
    "801, 4",
    "9223372036854775807, 4",
  })
  void bucketBoundsAreInclusive(long nanos, int bucket) {
    var times = new DurationHistogram(100, 4);
    times.record(nanos);
    for (int i = 0; i <= times.buckets(); i++) {
      assertThat(times.count(i)).as("bucket " + i).isEqualTo(i == bucket ? 1 : 0);
    }
    if (bucket < times.buckets()) {
      assertThat(nanos).isLessThanOrEqualTo(times.boundNanos(bucket));
    }
  }

  @Test
  void copyIsIndependent() {
    var times = new DurationHistogram(1_000_000, 14);
    times.record(3_000_000);
    times.record(4_000_000);
    var copy = times.copy();
    times.record(5_000_000);
    assertThat(copy.count()).isEqualTo(2);
    assertThat(copy.count(2)).isEqualTo(2);
    assertThat(copy.sumNanos()).isEqualTo(7_000_000);
    assertThat(copy.boundNanos(13)).isEqualTo(8_192_000_000L);
  }
}
