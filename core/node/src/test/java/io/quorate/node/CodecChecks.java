package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import java.util.List;
import java.util.Random;

/// Checks of the codecs for messages between nodes.
public final class CodecChecks {
  private CodecChecks() {}

  public static <T> void comesBack(Codec<T> codec, T value) throws MalformedException {
    assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
  }

  /// Every value that can be decoded is equal after encoding it again. `-Dfuzz.seconds=60`
  /// continues for that time with each codec.
  public static <T> void refuseOthers(Codec<T> codec, List<? extends T> values) {
    var random = new Random(1);
    long end = System.nanoTime() + Long.getLong("fuzz.seconds", 0) * 1_000_000_000;
    for (int i = 0; i < 50_000 || System.nanoTime() < end; i++) {
      var bytes = codec.encode(values.get(random.nextInt(values.size()))).toArray();
      for (int j = random.nextInt(4); j > 0; j--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      try {
        comesBack(codec, codec.decode(Bytes.of(bytes, 0, random.nextInt(bytes.length + 1))));
      } catch (MalformedException e) {
        assertThat(e.getMessage()).isNotBlank();
      }
    }
  }

  public static void refused(Codec<?> codec, Bytes bytes, String sentence) {
    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(MalformedException.class)
        .hasMessage(sentence);
  }
}
