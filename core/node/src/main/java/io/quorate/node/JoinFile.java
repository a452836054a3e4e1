package io.quorate.node;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.journal.FormatException;
import io.quorate.node.peers.Join;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The file in which a node keeps that it is not a founder. It is written before the node's
/// identity changes, so a crash between the two does no harm.
///
/// @param accepted the answer to its request to join; null while it waits for one
record JoinFile(Join.@Nullable Accepted accepted) {
  private static final String FILE = "join";
  private static final String UNFINISHED = "join.new";
  private static final int VERSION = 1;
  private static final int MAX_BYTES = 1 << 20;

  /// @return null if there is no such file
  /// @throws DamageException if it is unreadable
  static @Nullable JoinFile read(Disk disk) throws DamageException {
    if (!disk.list("").contains(FILE)) {
      return null;
    }
    try (var file = disk.open(FILE)) {
      var bytes = new byte[(int) Math.min(file.length(), MAX_BYTES)];
      file.read(0, bytes, 0, bytes.length);
      var in = new WireReader(Bytes.of(bytes));
      int version = in.u32();
      if (version != VERSION) {
        throw new FormatException(FILE, version, VERSION);
      }
      var content = in.bytes();
      if (in.u32() != checksum(content)) {
        throw new MalformedException("its checksum is wrong");
      }
      return new JoinFile(
          !content.isEmpty() && Join.ANSWER_CODEC.decode(content) instanceof Join.Accepted answer
              ? answer
              : null);
    } catch (MalformedException e) {
      throw new DamageException(FILE, 0, e.getMessage());
    }
  }

  /// Replaces the file atomically and durably.
  void write(Disk disk) {
    var content = accepted == null ? Bytes.EMPTY : Join.ANSWER_CODEC.encode(accepted);
    var out = new WireWriter();
    out.u32(VERSION);
    out.bytes(content);
    out.u32(checksum(content));
    disk.delete(UNFINISHED);
    try (var file = disk.open(UNFINISHED)) {
      file.write(0, out.array(), 0, out.length());
      file.force();
    }
    disk.rename(UNFINISHED, FILE);
    disk.forceDirectory("");
  }

  static void delete(Disk disk) {
    disk.delete(FILE);
    disk.forceDirectory("");
  }

  private static int checksum(Bytes bytes) {
    var crc = new CRC32C();
    crc.update(bytes.array(), bytes.offset(), bytes.length());
    return (int) crc.getValue();
  }
}
