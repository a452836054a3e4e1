package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads the frames of a file in their order. A frame has a header of five numbers with 4 bytes
/// each: a magic number, the lengths of the packed and of the unpacked content, the CRC-32C of the
/// packed content, and the CRC-32C of the header so far. The packed content follows.
public final class Frames implements Closeable {
  private static final int MAGIC = 0x51_41_52_46;
  private static final int HEADER = 20;
  private static final int STEP_BYTES = 1 << 20;

  private record Header(int packed, int unpacked, int checksum) {}

  private final Archive archive;
  private final String name;
  private final long end;
  private @Nullable InputStream in;
  private long position;
  private boolean isUnreadable;

  /// Creates a reader for the frames of a file between two offsets.
  ///
  /// @param end the offset at which the last frame ends
  public Frames(Archive archive, String name, long from, long end) {
    this.archive = archive;
    this.name = name;
    this.position = from;
    this.end = end;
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

  /// The offset just after the last valid frame that has been read.
  public long position() {
    return position;
  }

  public boolean hasNext() {
    return position < end;
  }

  /// Reads the next frame, verifies its checksum, and returns its unpacked content.
  public Bytes next() throws IOException, DamagedFileException {
    var header = nextHeader();
    var packed = take(header.packed);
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

  /// Checks the next frame without unpacking it.
  public void skip() throws IOException, DamagedFileException {
    var header = nextHeader();
    var checksum = new CRC32C();
    for (int left = header.packed; left > 0; left -= STEP_BYTES) {
      checksum.update(take(Math.min(left, STEP_BYTES)).asByteBuffer());
    }
    if ((int) checksum.getValue() != header.checksum) {
      throw invalid();
    }
    position += HEADER + header.packed;
  }

  /// Verifies the checksums of a file's frames, from its beginning up to the offset `end`.
  static void check(Archive archive, String name, long end, LongConsumer onChecked)
      throws IOException, DamagedFileException {
    try (var frames = new Frames(archive, name, 0, end)) {
      while (frames.hasNext()) {
        long before = frames.position;
        frames.skip();
        onChecked.accept(frames.position - before);
      }
    }
  }

  private Header nextHeader() throws IOException, DamagedFileException {
    var header = headerOf(take(HEADER));
    if (header == null || header.packed > end - position - HEADER) {
      throw invalid();
    }
    return header;
  }

  /// Reads the next `length` bytes, or fewer at the end of the file.
  private Bytes take(int length) throws IOException, DamagedFileException {
    try {
      if (in == null) {
        in = archive.files().read(name, position);
      }
      return Bytes.of(in.readNBytes(length));
    } catch (ReadableFiles.UnreadableException e) {
      isUnreadable = true;
      throw new DamagedFileException(name, String.valueOf(e.getMessage()));
    }
  }

  private DamagedFileException invalid() {
    return new DamagedFileException(name, "the frame at byte %s is not valid".formatted(position));
  }

  /// Parses a frame header. Returns null unless the bytes begin with a valid header.
  private static @Nullable Header headerOf(Bytes bytes) {
    var in = ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
    if (bytes.length() < HEADER || in.getInt() != MAGIC) {
      return null;
    }
    var header = new Header(in.getInt(), in.getInt(), in.getInt());
    boolean isIntact = in.getInt() == checksum(bytes.slice(0, HEADER - Integer.BYTES));
    return isIntact && header.packed >= 0 && header.unpacked >= 0 ? header : null;
  }

  /// Whether the invalid frame that [#next] has met is a torn write at the end of the file. Each
  /// frame of a log is durable before the next one is written, so an invalid frame that has a
  /// successor is damage instead.
  boolean isAtTornEnd() throws IOException {
    if (isUnreadable) {
      return false;
    }
    long from = position + 1;
    try (var first = archive.files().read(name, position)) {
      var header = headerOf(Bytes.of(first.readNBytes(HEADER)));
      if (header != null) {
        return position + HEADER + header.packed >= end;
      }
    }
    for (; from < end; from += STEP_BYTES) {
      try (var rest = archive.files().read(name, from)) {
        var bytes = Bytes.of(rest.readNBytes((int) Math.min(STEP_BYTES + HEADER, end - from)));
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
    if (in != null) {
      in.close();
    }
  }
}
