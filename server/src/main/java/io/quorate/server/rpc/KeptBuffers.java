package io.quorate.server.rpc;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Netty's default allocator, except that a thread may keep a few large buffers for reuse. Netty's
/// pool frees a chunk as soon as it is empty, so each large response would allocate and zero new
/// ones.
final class KeptBuffers extends AbstractByteBufAllocator {
  static final KeptBuffers ALLOCATOR = new KeptBuffers();

  /// The size of a kept buffer. gRPC asks for at most this size at a time.
  private static final int BUFFER_BYTES = 1 << 20;

  private static final int MAX_BUFFERS = 8;
  private static final ScopedValue<List<ByteBuf>> KEPT = ScopedValue.newInstance();

  private KeptBuffers() {
    super(/* preferDirect= */ true);
  }

  /// Runs the given task, and keeps the large buffers that it allocates for reuse until the task
  /// ends.
  static void keepDuring(Runnable work) {
    var kept = new ArrayList<ByteBuf>();
    try {
      ScopedValue.where(KEPT, kept).run(work);
    } finally {
      kept.forEach(ByteBuf::release);
    }
  }

  @Override
  protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
    boolean fits =
        capacity == maxCapacity && capacity > BUFFER_BYTES / 4 && capacity <= BUFFER_BYTES;
    var free = fits && KEPT.isBound() ? freeIn(KEPT.get()) : null;
    return free == null
        ? DEFAULT.directBuffer(capacity, maxCapacity)
        : free.retainedSlice(0, capacity).clear();
  }

  /// Finds a free buffer, or adds one if the list has room. A buffer is free if only this list
  /// refers to it.
  private static @Nullable ByteBuf freeIn(List<ByteBuf> kept) {
    for (var buffer : kept) {
      if (buffer.refCnt() == 1) {
        return buffer;
      }
    }
    if (kept.size() == MAX_BUFFERS) {
      return null;
    }
    kept.add(DEFAULT.directBuffer(BUFFER_BYTES));
    return kept.getLast();
  }

  @Override
  protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
    return DEFAULT.heapBuffer(capacity, maxCapacity);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return DEFAULT.isDirectBufferPooled();
  }
}
