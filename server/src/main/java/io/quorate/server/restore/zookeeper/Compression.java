package io.quorate.server.restore.zookeeper;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.DecompressionException;
import io.netty.handler.codec.compression.Snappy;
import io.quorate.base.Bytes;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// Decompresses a snapshot of ZooKeeper. The compression method is detected from the first bytes,
/// because the file that the backup command writes has no suffix.
final class Compression {
  private static final Bytes GZIP = Bytes.of(new byte[] {0x1f, (byte) 0x8b});
  private static final Bytes SNAPPY = Bytes.of(new byte[] {(byte) 0x82, 'S', 'N', 'A', 'P'});
  private static final int SNAPPY_HEADER_BYTES = 16;
  private static final int BUFFER_BYTES = 1 << 16;

  private Compression() {}

  /// Returns the unpacked content. Damaged data cause a [ZipException] or an early end of the
  /// stream.
  static InputStream unpack(InputStream file) throws IOException {
    var in = new BufferedInputStream(file, BUFFER_BYTES);
    in.mark(SNAPPY_HEADER_BYTES);
    var beginning = Bytes.of(in.readNBytes(SNAPPY_HEADER_BYTES));
    if (beginning.startsWith(SNAPPY)) {
      return new SnappyBlocks(in);
    }
    in.reset();
    return beginning.startsWith(GZIP)
        ? new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES)
        : in;
  }

  /// Decodes the stream format of snappy-java after its header: each block is preceded by its
  /// length.
  private static final class SnappyBlocks extends InputStream {
    /// The limit for an unpacked block. ZooKeeper's blocks have 32 KiB.
    private static final int MAX_BLOCK_BYTES = 1 << 20;

    private final DataInputStream in;
    private final ByteBuf block = Unpooled.wrappedBuffer(new byte[MAX_BLOCK_BYTES]).clear();

    SnappyBlocks(BufferedInputStream in) {
      this.in = new DataInputStream(in);
    }

    @Override
    public int read() throws IOException {
      return fill() ? block.readUnsignedByte() : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length > 0 && !fill()) {
        return -1;
      }
      int count = Math.min(length, block.readableBytes());
      block.readBytes(target, offset, count);
      return count;
    }

    /// Decompresses the next block if the current one is used up.
    ///
    /// @return false at the end of the stream
    private boolean fill() throws IOException {
      while (!block.isReadable() && in.available() > 0) {
        var packed = in.readNBytes(Math.clamp(in.readInt(), 0, MAX_BLOCK_BYTES));
        try {
          new Snappy().decode(Unpooled.wrappedBuffer(packed), block.clear());
        } catch (DecompressionException | IndexOutOfBoundsException | IllegalArgumentException e) {
          throw new ZipException(e.getMessage());
        }
      }
      return block.isReadable();
    }
  }
}
