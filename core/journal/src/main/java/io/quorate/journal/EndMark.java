package io.quorate.journal;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Records in a separate file how long the journal is, so that a missing end is detected. The
/// frames alone cannot show that, because no frame can prove that more frames followed it.
///
/// The file has two slots on separate sectors, which are written alternately. So a torn write
/// leaves the previous end mark intact.
///
/// | bytes of a slot | hold |
/// | --- | --- |
/// | 0–3 | `QEND` |
/// | 4–11 | number of the mark: 1, 2, 3 … Odd numbers are in the second slot |
/// | 12–19 | number of a frame: it and all earlier ones were durable |
/// | 20–27 | number of the newest segment at that time |
/// | 28–35 | length that was prepared for that segment |
/// | 36–39 | checksum: CRC32C of the disk id and bytes 0–35 |
///
/// @param number the sequence number of this end mark
/// @param frame this frame and all earlier ones were durable
/// @param segment number of the newest segment at that time
/// @param length the file length that was prepared for that segment
record EndMark(long number, long frame, long segment, long length) {
  static final String FILE = "journal-end";

  private static final int MAGIC = 0x5145_4e44;
  private static final int COVERED = 36;

  /// Reads the newest end mark of a disk, or returns null if there is none. Data directories
  /// written by earlier versions have none.
  static @Nullable EndMark read(Disk disk, Bytes diskId) {
    if (!disk.list("").contains(FILE)) {
      return null;
    }
    EndMark newest = null;
    try (var file = disk.open(FILE)) {
      for (int slot = 0; slot < 2; slot++) {
        var bytes = new byte[COVERED + 4];
        int length = file.read((long) slot * Frame.SECTOR, bytes, 0, bytes.length);
        var found = length < bytes.length ? null : decode(Bytes.of(bytes), diskId);
        if (found != null && (newest == null || found.number > newest.number)) {
          newest = found;
        }
      }
    }
    return newest;
  }

  /// Writes this end mark to its slot in the file, and forces it to disk.
  void write(Disk disk, Bytes diskId) {
    var out = new WireWriter(Frame.SECTOR);
    out.u32(MAGIC);
    out.u64(number);
    out.u64(frame);
    out.u64(segment);
    out.u64(length);
    out.u32(checksum(out.toBytes(), diskId));
    out.zeros(Frame.SECTOR - out.length());
    boolean isNew = !disk.list("").contains(FILE);
    try (var file = disk.open(FILE)) {
      file.write(number % 2 * Frame.SECTOR, out.array(), 0, out.length());
      file.force();
    }
    if (isNew) {
      disk.forceDirectory("");
    }
  }

  private static @Nullable EndMark decode(Bytes bytes, Bytes diskId) {
    try {
      var in = new WireReader(bytes);
      if (in.u32() != MAGIC) {
        return null;
      }
      var mark = new EndMark(in.u64(), in.u64(), in.u64(), in.u64());
      return in.u32() == checksum(bytes.slice(0, COVERED), diskId) ? mark : null;
    } catch (MalformedException e) {
      return null;
    }
  }

  private static int checksum(Bytes covered, Bytes diskId) {
    var crc = new CRC32C();
    crc.update(diskId.array(), diskId.offset(), diskId.length());
    crc.update(covered.array(), covered.offset(), covered.length());
    return (int) crc.getValue();
  }
}
