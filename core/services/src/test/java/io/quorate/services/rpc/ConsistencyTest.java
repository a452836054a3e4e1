package io.quorate.services.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.services.rpc.Consistency.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsistencyTest {
  @Test
  void requestWithoutMetadataChoosesNoLevel() {
    assertThat(Consistency.parse(null, null, null)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "linearizable, , , LINEARIZABLE, 0, 0",
    "EVENTUAL, 7, , EVENTUAL, 7, 0",
    ", 7, , SEQUENTIAL, 7, 0",
    ", , 250, BOUNDED, 0, 250000000",
    "bounded, 3, 0, BOUNDED, 3, 0"
  })
  void metadataAreParsed(
      String level, String revision, String staleness, Level parsed, long min, long max) {
    assertThat(Consistency.parse(level, revision, staleness))
        .isEqualTo(new Consistency(parsed, min, max));
  }

  @ParameterizedTest
  @CsvSource({
    "strong, , , quorate-consistency must be linearizable",
    "bounded, , , quorate-max-staleness belongs to the level bounded",
    "eventual, , 5, quorate-max-staleness belongs to the level bounded",
    ", x, , quorate-min-revision must be a whole number",
    ", -1, , quorate-min-revision must be a whole number",
    ", , 1.5, quorate-max-staleness must be a whole number"
  })
  void invalidMetadataAreRefused(String level, String revision, String staleness, String message) {
    assertThatThrownBy(() -> Consistency.parse(level, revision, staleness))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }
}
