package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRangeTest {
  private static KeyRange between(String first, String end) {
    return KeyRange.between(ByteSequence.of(first), ByteSequence.of(end));
  }

  @Test
  void endIsExclusive() {
    assertThat(between("a", "c").contains(ByteSequence.of("b"))).isTrue();
    assertThat(between("a", "c").contains(ByteSequence.of("c"))).isFalse();
    assertThat(between("", "c").contains(ByteSequence.of("a"))).isTrue();
  }

  /// As the range end of a request, the empty string would mean a single key, and a zero byte all
  /// keys from the start on.
  @ParameterizedTest
  @ValueSource(strings = {"", "\0"})
  void nothingPrecedesTheFirstKey(String end) {
    assertThat(between("x", end).contains(ByteSequence.of("x"))).isFalse();
    assertThat(between("x", end).contains(ByteSequence.of("y"))).isFalse();
    assertThat(between("", end).contains(ByteSequence.of("x"))).isFalse();
  }
}
