package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.zip.Adler32;

/// A memory-mapped transaction log of ZooKeeper, which can be read at any position. It may be
/// larger than an array.
final class MappedFile implements AutoCloseable {
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  private final Arena arena;
  private final MemorySegment content;

  @SuppressWarnings("MustBeClosedChecker") // The `close` method closes the arena.
  MappedFile(Path path) throws IOException {
    try (var file = FileChannel.open(path)) {
      arena = Arena.ofConfined();
      content = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
    }
  }

  long size() {
    return content.byteSize();
  }

  private void requireWithin(long position, long length) throws MalformedException {
    if (length < 0 || position + length > size()) {
      throw new MalformedException("it is incomplete");
    }
  }

  int intAt(long position) throws MalformedException {
    requireWithin(position, Integer.BYTES);
    return content.get(INT, position);
  }

  long longAt(long position) throws MalformedException {
    requireWithin(position, Long.BYTES);
    return content.get(LONG, position);
  }

  byte byteAt(long position) {
    return content.get(ValueLayout.JAVA_BYTE, position);
  }

  /// Returns a copy of a range of the file. The copy stays valid after the file is closed.
  Bytes bytes(long position, int length) throws MalformedException {
    requireWithin(position, length);
    return Bytes.of(content.asSlice(position, length).toArray(ValueLayout.JAVA_BYTE));
  }

  long adler32(long position, long length) {
    var sum = new Adler32();
    for (long done = 0; done < length; done += 1 << 30) {
      sum.update(content.asSlice(position + done, Math.min(1 << 30, length - done)).asByteBuffer());
    }
    return sum.getValue();
  }

  @Override
  public void close() {
    arena.close();
  }
}
