package io.quorate.node;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.node.peers.Join;
import io.quorate.node.peers.SmallFile;
import org.jspecify.annotations.Nullable;

/// The file that records that a node is not a founder, but joins a running cluster. It is written
/// before the node's identity changes, so a crash between the two does no harm.
///
/// @param accepted the answer to its request to join; null while it waits for one
record JoinFile(Join.@Nullable Accepted accepted) {
  private static final SmallFile FILE = new SmallFile("join");

  /// Reads the join file of a data directory.
  ///
  /// @return null if there is no such file
  /// @throws DamageException if it is unreadable
  static @Nullable JoinFile read(Disk disk) throws DamageException {
    try {
      var content = FILE.read(disk);
      if (content == null) {
        return null;
      }
      return new JoinFile(
          !content.isEmpty() && Join.ANSWER_CODEC.decode(content) instanceof Join.Accepted answer
              ? answer
              : null);
    } catch (MalformedException e) {
      throw new DamageException(FILE.name(), 0, e.getMessage());
    }
  }

  /// Replaces the file atomically and durably.
  void write(Disk disk) {
    FILE.write(disk, accepted == null ? Bytes.EMPTY : Join.ANSWER_CODEC.encode(accepted));
  }

  static void delete(Disk disk) {
    disk.delete(FILE.name());
    disk.forceDirectory("");
  }
}
