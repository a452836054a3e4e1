package io.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.RequestCounts;
import io.quorate.api.quorate.RequestSample;
import io.quorate.node.DurationHistogram;
import org.junit.jupiter.api.Test;

class RequestHistoryTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// The bounds are 1, 2, 4 and 8 ms.
  private final DurationHistogram reads = new DurationHistogram(MILLISECOND, 4);

  private final DurationHistogram writes = reads.copy();
  private final RequestHistory history = new RequestHistory(readingAt(0));

  private RequestHistory.Reading readingAt(long nanos) {
    return new RequestHistory.Reading(nanos, reads.copy(), writes.copy());
  }

  @Test
  void sampleCoversOnlyItsInterval() {
    writes.record(60 * SECOND);
    history.add(readingAt(2 * SECOND));
    for (int i = 0; i < 100; i++) {
      reads.record((i < 80 ? 2 : 7) * MILLISECOND);
    }
    history.add(readingAt(5 * SECOND));

    var samples = history.samples(6 * SECOND);
    assertThat(samples).extracting(RequestSample::getAgeMillis).containsExactly(4_000, 1_000);
    assertThat(samples).extracting(RequestSample::getMillis).containsExactly(2_000, 3_000);
    assertThat(samples.getFirst().getWrites()).isEqualTo(counts(1, 8_000, 8_000));
    assertThat(samples.getLast().getWrites()).isEqualTo(counts(0, 0, 0));
    assertThat(samples.getLast().getReads()).isEqualTo(counts(100, 1_625, 7_800));
  }

  private static RequestCounts counts(int count, int median, int p99) {
    return RequestCounts.newBuilder()
        .setCount(count)
        .setMedianMicros(median)
        .setP99Micros(p99)
        .build();
  }

  @Test
  void oldestSamplesAreDropped() {
    for (int second = 1; second <= 1_000; second++) {
      history.add(readingAt(second * SECOND));
    }
    var samples = history.samples(1_000 * SECOND);
    assertThat(samples).hasSize(RequestHistory.KEPT);
    assertThat(samples.getLast().getAgeMillis()).isZero();
  }
}
