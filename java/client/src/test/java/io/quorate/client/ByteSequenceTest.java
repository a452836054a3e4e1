package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ByteSequenceTest {
  @Test
  void textIsWrittenInUtf8() {
    assertThat(ByteSequence.of("ö😀").toByteArray())
        .containsExactly(0xc3, 0xb6, 0xf0, 0x9f, 0x98, 0x80);
  }

  @Test
  void unpairedSurrogatesAreRefused() {
    assertThatThrownBy(() -> ByteSequence.of("k\ud83d"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("unpaired surrogate");
  }
}
