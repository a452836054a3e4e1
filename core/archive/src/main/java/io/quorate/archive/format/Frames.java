package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads the frames of a file in their order. A frame has a header of five numbers with 4 bytes
/// each: a magic number, the lengths of the packed and of the unpacked content, the CRC-32C of the
/// packed content, and the CRC-32C of the header so far. The packed content follows.
public final class Frames implements Closeable {
  private static final int MAGIC = 0x51_41_52_46;
  private static final int HEADER = 20;
  private static final int SEARCH_BYTES = 1 << 20;

  private record Header(int packed, int unpacked, int checksum) {}

  private final Archive archive;
  private final String name;
  private final long end;
  private final InputStream in;
  private long position;

  /// @param end the offset at which the last frame ends
  public Frames(Archive archive, String name, long from, long end) throws IOException {
    this.archive = archive;
    this.name = name;
    this.position = from;
    this.end = end;
    this.in = archive.files().read(name, from);
  }

  public static Bytes encode(Bytes content, Compression compression) {
    var packed = compression.pack(content);
    var out = new WireWriter(HEADER + packed.length());
    out.u32(MAGIC);
    out.u32(packed.length());
    out.u32(content.length());
    out.u32(checksum(packed));
    out.u32(checksum(out.toBytes()));
    out.raw(packed);
    return Bytes.of(out.array(), 0, out.length());
  }

  private static int checksum(Bytes bytes) {
    var checksum = new CRC32C();
    checksum.update(bytes.array(), bytes.offset(), bytes.length());
    return (int) checksum.getValue();
  }

  /// The offset behind the last valid frame.
  public long position() {
    return position;
  }

  public boolean hasNext() {
    return position < end;
  }

  /// The content of the next frame.
  public Bytes next() throws IOException, DamagedFileException {
    var header = headerOf(Bytes.of(in.readNBytes(HEADER)));
    if (header == null || header.packed > end - position - HEADER) {
      throw invalid();
    }
    var packed = Bytes.of(in.readNBytes(header.packed));
    if (packed.length() < header.packed || checksum(packed) != header.checksum) {
      throw invalid();
    }
    try {
      var content = archive.compression().unpack(packed, header.unpacked);
      position += HEADER + header.packed;
      return content;
    } catch (MalformedException e) {
      throw new DamagedFileException(name, e.getMessage());
    }
  }

  public <T> T next(Codec<T> codec) throws IOException, DamagedFileException {
    try {
      return codec.decode(next());
    } catch (MalformedException e) {
      throw new DamagedFileException(name, e.getMessage());
    }
  }

  private DamagedFileException invalid() {
    return new DamagedFileException(name, "the frame at byte %s is not valid".formatted(position));
  }

  /// Null unless the bytes begin with a valid header.
  private static @Nullable Header headerOf(Bytes bytes) {
    var in = ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
    if (bytes.length() < HEADER || in.getInt() != MAGIC) {
      return null;
    }
    var header = new Header(in.getInt(), in.getInt(), in.getInt());
    boolean isIntact = in.getInt() == checksum(bytes.slice(0, HEADER - Integer.BYTES));
    return isIntact && header.packed >= 0 && header.unpacked >= 0 ? header : null;
  }

  /// Whether the invalid frame that [#next] has met is the torn end of the file. Each frame of a
  /// log is durable before the next one is written, so a frame that has a successor is damaged.
  boolean isAtTornEnd() throws IOException {
    long from = position + 1;
    try (var first = archive.files().read(name, position)) {
      var header = headerOf(Bytes.of(first.readNBytes(HEADER)));
      if (header != null) {
        return position + HEADER + header.packed >= end;
      }
    }
    for (; from < end; from += SEARCH_BYTES) {
      try (var rest = archive.files().read(name, from)) {
        var bytes = Bytes.of(rest.readNBytes((int) Math.min(SEARCH_BYTES + HEADER, end - from)));
        for (int at = 0; at < bytes.length(); at++) {
          if (headerOf(bytes.from(at)) != null) {
            return false;
          }
        }
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
