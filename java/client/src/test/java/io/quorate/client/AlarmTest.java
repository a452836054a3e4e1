package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.AlarmMember;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlarmTest {
  /// A client of the API can raise an alarm with any number.
  @ParameterizedTest
  @CsvSource({"1, NOSPACE", "2, CORRUPT", "77, 77", "-1, -1"})
  void eachRaisedAlarmCanBeDisarmed(int number, String type) {
    var alarm = Alarm.of(AlarmMember.newBuilder().setAlarmValue(number).build());
    assertThat(alarm.type()).isEqualTo(type);
    assertThat(alarm.typeNumber()).isEqualTo(number);
  }
}
