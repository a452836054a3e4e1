package io.quorate.bench.counts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CountsTest {
  private static Counts ofPut(double allocated, double systemCalls, double flushes) {
    var counts = new Counts();
    counts.put(
        "put",
        Map.of(Work.ALLOCATED, allocated, Work.SYSTEM_CALLS, systemCalls, Work.FLUSHES, flushes));
    return counts;
  }

  @Test
  void reportsOnlyRisesAboveTheNoise() {
    var before = Counts.ofTsv(ofPut(50_000, Double.NaN, 3).toTsv());

    assertThat(ofPut(51_000, 90, 2).risesSince(before)).isEmpty();
    assertThat(ofPut(60_000, Double.NaN, 4).risesSince(before))
        .containsExactly(
            "put: the allocated bytes have risen from 50,000 to 60,000",
            "put: the flushes have risen from 3.0 to 4.0");
  }

  @Test
  void recordedCountsAreComplete() throws IOException {
    var recorded = Files.readString(Path.of("counts.tsv"));

    assertThat(Counts.ofTsv(recorded).toTsv())
        .isEqualTo(recorded)
        .hasLineCount(7)
        .doesNotContain("NaN");
  }
}
