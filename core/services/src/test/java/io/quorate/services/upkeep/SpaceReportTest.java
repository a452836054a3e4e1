package io.quorate.services.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceReportTest {
  @ParameterizedTest
  @CsvSource({"1, 1 KiB", "29000, 29 KiB", "1048576, 1 MiB", "1048577, 2 MiB"})
  void sizeOfAnImageIsRoundedUpInAUnitThatFits(long bytes, String text) {
    assertThat(SpaceReport.imageSize(bytes)).isEqualTo(text);
  }
}
