package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeptBuffersTest {
  /// The kept buffers, of which the allocator hands out slices.
  private final Set<ByteBuf> kept = Collections.newSetFromMap(new IdentityHashMap<>());

  private List<ByteBuf> response(int megabytes) {
    var buffers = new ArrayList<ByteBuf>();
    for (int i = 0; i < megabytes; i++) {
      buffers.add(KeptBuffers.ALLOCATOR.buffer(1_000_000, 1_000_000).writeInt(megabytes));
      var whole = buffers.getLast();
      while (whole.unwrap() != null) {
        whole = whole.unwrap();
      }
      if (whole.capacity() > 1_000_000) {
        kept.add(whole);
      }
    }
    return buffers;
  }

  @Test
  void responsesReuseTheirBuffers() {
    KeptBuffers.keepDuring(() -> {
      for (int i = 0; i < 10; i++) {
        response(3).forEach(ByteBuf::release);
      }
      assertThat(kept).hasSize(3).allMatch(buffer -> buffer.refCnt() == 1);
    });
    assertThat(kept).allMatch(buffer -> buffer.refCnt() == 0);
  }

  @Test
  void unsentBytesAreNeitherOverwrittenNorFreed() {
    var unsent = new ArrayList<ByteBuf>();
    KeptBuffers.keepDuring(() -> {
      var first = response(1).getFirst();
      unsent.add(first.readRetainedSlice(Integer.BYTES));
      first.release();
      response(20).forEach(ByteBuf::release);
    });
    assertThat(kept).hasSize(8);
    assertThat(unsent.getFirst().readInt()).isOne();
    unsent.getFirst().release();
    assertThat(kept).allMatch(buffer -> buffer.refCnt() == 0);
  }
}
