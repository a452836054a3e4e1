package io.quorate.node.peers;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.journal.Disk;
import io.quorate.journal.FormatException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A file in the data directory that is read and replaced as a whole. It holds a version, its
/// content and a checksum.
public record SmallFile(String name) {
  private static final int VERSION = 1;
  private static final int MAX_BYTES = 1 << 20;

  /// Reads the content of the file.
  ///
  /// @return null if there is no such file
  /// @throws MalformedException if it is damaged
  public @Nullable Bytes read(Disk disk) throws MalformedException {
    if (!disk.list("").contains(name)) {
      return null;
    }
    try (var file = disk.open(name)) {
      var bytes = new byte[(int) Math.min(file.length(), MAX_BYTES)];
      file.read(0, bytes, 0, bytes.length);
      var in = new WireReader(Bytes.of(bytes));
      int version = in.u32();
      if (version != VERSION) {
        throw new FormatException(name, version, VERSION);
      }
      var content = in.bytes();
      if (in.u32() != checksum(content)) {
        throw new MalformedException("its checksum is wrong");
      }
      return content;
    }
  }

  /// Replaces the file atomically and durably.
  public void write(Disk disk, Bytes content) {
    var out = new WireWriter();
    out.u32(VERSION);
    out.bytes(content);
    out.u32(checksum(content));
    var unfinished = name + ".new";
    disk.delete(unfinished);
    try (var file = disk.open(unfinished)) {
      file.write(0, out.array(), 0, out.length());
      file.force();
    }
    disk.rename(unfinished, name);
    disk.forceDirectory("");
  }

  private static int checksum(Bytes bytes) {
    var crc = new CRC32C();
    crc.update(bytes.array(), bytes.offset(), bytes.length());
    return (int) crc.getValue();
  }
}
