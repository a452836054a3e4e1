package io.quorate.journal;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// One file of the journal: a header of one sector, followed by frames.
///
/// | bytes | holds |
/// | --- | --- |
/// | 0–3 | `QSEG` |
/// | 4–7 | format version |
/// | 8–15 | number of the segment: 1, 2, 3 … |
/// | 16–31 | disk id |
/// | 32–35 | checksum: CRC32C of bytes 0–31 |
final class Segment {
  static final int FORMAT = 1;
  private static final int MAGIC = 0x5153_4547;

  final long number;
  final String name;
  final Disk.File file;

  private final long firstFrame;
  private final long preparedBytes;
  private int[] sectors = new int[64];
  private int frames;
  private long end = Frame.SECTOR;

  /// Creates a segment for an open file.
  ///
  /// @param firstFrame the number of the segment's first frame, which may not exist yet
  Segment(long number, Disk.File file, long firstFrame) {
    this.number = number;
    this.name = name(number);
    this.file = file;
    this.firstFrame = firstFrame;
    this.preparedBytes = file.length();
  }

  static String name(long number) {
    return "%s/%016x".formatted(Segments.DIRECTORY, number);
  }

  static Bytes header(long number, Bytes disk) {
    var out = new WireWriter(Frame.SECTOR);
    out.u32(MAGIC);
    out.u32(FORMAT);
    out.u64(number);
    out.raw(disk);
    var crc = new CRC32C();
    crc.update(out.array(), 0, out.length());
    out.u32((int) crc.getValue());
    out.zeros(Frame.SECTOR - out.length());
    return out.toBytes();
  }

  /// Whether the file begins with the right header.
  static boolean hasHead(Disk.File file, long number, Bytes disk) {
    var found = new byte[Frame.SECTOR];
    return file.read(0, found, 0, found.length) == found.length
        && Bytes.of(found).equals(header(number, disk));
  }

  /// The format version in the header, or 0 if the file is not a segment.
  static int format(Disk.File file) {
    var head = new byte[8];
    if (file.read(0, head, 0, 8) < 8
        || !Arrays.equals(head, 0, 4, new byte[] {'Q', 'S', 'E', 'G'}, 0, 4)) {
      return 0;
    }
    return (head[4] & 0xff) << 24
        | (head[5] & 0xff) << 16
        | (head[6] & 0xff) << 8
        | (head[7] & 0xff);
  }

  long firstFrame() {
    return firstFrame;
  }

  /// Returns the number of the segment's last frame, or [#firstFrame()] - 1 if the segment is
  /// empty.
  long lastFrame() {
    return firstFrame + frames - 1;
  }

  /// The offset of the next frame.
  long end() {
    return end;
  }

  /// The length that the file had when it was opened, which is durable. The file grows beyond it if
  /// frames arrive before the next segment is ready, and a crash may undo that growth.
  long preparedBytes() {
    return preparedBytes;
  }

  /// Whether a further frame of `space` bytes fits into the preallocated length of the file.
  boolean hasRoomFor(long space) {
    return end + space <= preparedBytes;
  }

  void add(long offset, long space) {
    if (frames == sectors.length) {
      sectors = Arrays.copyOf(sectors, frames * 2);
    }
    sectors[frames++] = (int) (offset / Frame.SECTOR);
    end = offset + space;
  }

  boolean holds(long frame) {
    return frame >= firstFrame && frame <= lastFrame();
  }

  long offsetOf(long frame) {
    return (long) sectors[(int) (frame - firstFrame)] * Frame.SECTOR;
  }
}
