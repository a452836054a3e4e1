package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class CodecTest {
  @Test
  void theBuiltInCodecsKeepTheirBytes() {
    assertThat(Codec.LONG.encode(258L)).containsExactly(0, 0, 0, 0, 0, 0, 1, 2);
    assertThat(Codec.LONG.decode(Codec.LONG.encode(Long.MIN_VALUE))).isEqualTo(Long.MIN_VALUE);
    assertThat(Codec.STRING.encode("é")).containsExactly(0xC3, 0xA9);
    assertThat(Codec.STRING.decode(Codec.STRING.encode("a\0🙂"))).isEqualTo("a\0🙂");
  }

  @Test
  void missingAndLeftOverBytesAreRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.LONG.decode(new byte[7]));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.LONG.decode(new byte[9]))
        .withMessageContaining("only 8 of 9 bytes");
  }

  @Test
  void aTextIsNeverChangedSilently() {
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.STRING.encode("\uD83D"));
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.STRING.decode(new byte[] {-1}));
  }
}
