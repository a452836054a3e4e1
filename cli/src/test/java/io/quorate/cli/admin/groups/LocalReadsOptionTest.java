package io.quorate.cli.admin.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalReadsOptionTest {
  private static Duration parse(String text) {
    var option = new LocalReadsOption();
    option.text = text;
    return option.delay().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"120ms", "120", "0.12s", " 120 MS\r"})
  void takesADelayAsPeopleTypeIt(String text) {
    assertThat(parse(text)).hasMillis(120);
    assertThat(LocalReadsOption.describe(parse(text))).contains("120 ms longer");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "0ms", "Off"})
  void turnsLocalReadsOff(String text) {
    assertThat(parse(text)).isZero();
    assertThat(LocalReadsOption.describe(parse(text))).contains("off");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "501ms", "120s", "-1ms", "500us", "true", "1 20", "99999999999999999999"})
  void rejectsOtherValuesWithTheRange(String text) {
    assertThatThrownBy(() -> parse(text)).hasMessageContaining("from 1ms to 500ms");
  }
}
