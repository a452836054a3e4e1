package io.quorate.store.storage.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class PointerTest {
  /// A pointer whose encoding without the creation mark ends with the same byte as that mark.
  private static final Pointer POINTER = new Pointer(2, 3, 1 << 14);

  private static final Bytes RELEASED = Bytes.of(HexFormat.of().parseHex("000203808001"));

  @Test
  void pointerOfAnEarlierVersionHasNoMark() {
    assertThat(POINTER.encode(false)).isEqualTo(RELEASED);
    assertThat(Pointer.marksCreation(RELEASED)).isFalse();
  }

  @Test
  void markFollowsWhatEarlierVersionsRead() {
    var marked = POINTER.encode(true);
    assertThat(marked.slice(0, RELEASED.length())).isEqualTo(RELEASED);
    assertThat(Pointer.in(marked)).isEqualTo(POINTER);
    assertThat(Pointer.marksCreation(marked)).isTrue();
  }
}
