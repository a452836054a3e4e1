package io.quorate.cli.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.config.UsageException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedTimeTest {
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2027-03-02T13:00:00Z"), ZoneId.of("Europe/Berlin"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2027-03-01T14:05:30.794Z            | 2027-03-01T14:05:30.794Z | ''
          2027-03-01t14:05:30,5z              | 2027-03-01T14:05:30.500Z | ''
          ' 2027-03-01  15:05 +01:00 '        | 2027-03-01T14:05:00Z     | ''
          2027-03-01 15:05:00 +0100 CET       | 2027-03-01T14:05:00Z     | ''
          2027-03-01 14:05 UTC                | 2027-03-01T14:05:00Z     | ''
          2027-03-01 09:05 America/New_York   | 2027-03-01T14:05:00Z     | ''
          2027-03-01 15:05                    | 2027-03-01T14:05:00Z     | Europe/Berlin (offset +01:00)
          2026-10-25 02:30                    | 2026-10-25T00:30:00Z     | offset +02:00
          2027-03-01                          | 2027-02-28T23:00:00Z     | Europe/Berlin
          9:30                                | 2027-03-02T08:30:00Z     | 2027-03-02T08:30
          14:05                               | 2027-03-01T13:05:00Z     | 2027-03-01T13:05
          @1803909930.5                       | 2027-03-01T14:05:30.500Z | ''
          10m                                 | 2027-03-02T12:50:00Z     | 12:50
          -1h30m                              | 2027-03-02T11:30:00Z     | 11:30
          1 Day, 2 hours ago                  | 2027-03-01T11:00:00Z     | 11:00
          1.5h                                | 2027-03-02T11:30:00Z     | 11:30
          """)
  void timeIsUnderstood(String text, Instant meant, String note) {
    var notes = new StringBuilder();

    assertThat(TypedTime.moment("at", text, CLOCK, notes::append)).isEqualTo(meant.toEpochMilli());
    assertThat(notes.toString()).contains(note);
    assertThat(notes.isEmpty()).isEqualTo(note.isEmpty());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "10",
        "1M",
        "1 month",
        "yesterday",
        "01/03/2027",
        "2027-02-30",
        "25:00",
        "2:05 pm",
        "14:05 CEST",
        "999999999w",
        "@1803909930500"
      })
  void unclearTimeIsRefused(String text) {
    assertThatThrownBy(() -> TypedTime.moment("at", text, CLOCK, _ -> {}))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("10m for ten minutes ago");
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "-7d", "500ms", "7 years"})
  void durationNeedsAUnitAndItsLeastLength(String text) {
    assertThatThrownBy(() -> TypedTime.duration("retention", text, Duration.ofSeconds(1)))
        .hasMessageContaining("--retention must be a duration");
  }
}
