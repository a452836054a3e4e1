package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import java.io.IOException;
import java.nio.file.Path;

/// Reads one log file of ZooKeeper. A record is a checksum, a length, a transaction and the letter
/// `B`. Zeros follow the last record.
final class TransactionLog {
  private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

  interface Receiver {
    void accept(Bytes transaction) throws MalformedException;
  }

  private TransactionLog() {}

  /// Passes each intact transaction of a log file to the receiver.
  ///
  /// @return whether the file is empty or ends with an incomplete record, as after a crash
  /// @throws MalformedException if a record before the last one is damaged
  static boolean read(Path path, Receiver receiver) throws IOException, MalformedException {
    try (var file = new MappedFile(path)) {
      if (file.size() < FileHeader.BYTES || file.longAt(0) == 0) {
        requireNoRecordFrom(file, 0);
        return true; // The log has no header, because ZooKeeper stopped before its first flush.
      }
      FileHeader.LOG.require(file.bytes(0, FileHeader.BYTES));
      long position = FileHeader.BYTES;
      for (int length = lengthAt(file, position); length > 0; length = lengthAt(file, position)) {
        receiver.accept(file.bytes(position + HEAD_BYTES, length));
        position += HEAD_BYTES + length + 1L;
      }
      requireNoRemainsAfter(file, position);
      return requireNoRecordFrom(file, position);
    }
  }

  /// Returns the length of the transaction in the record at a position, or 0 if no intact record
  /// begins there.
  private static int lengthAt(MappedFile file, long position) throws MalformedException {
    if (position + HEAD_BYTES > file.size() || file.intAt(position) != 0) {
      return 0; // A record must begin with four zero bytes, because its checksum has only 32 bits.
    }
    int length = file.intAt(position + Long.BYTES);
    long start = position + HEAD_BYTES;
    boolean isIntact =
        length > 0
            && start + length < file.size()
            && file.byteAt(start + length) == 'B'
            && file.longAt(position) == file.adler32(start, length);
    return isIntact ? length : 0;
  }

  /// Fails if data follow the stated end of a damaged record. This catches damage that spans the
  /// end of one record and the start of the last one. No intact record follows the damaged one
  /// then, but its length field shows that it was not the last.
  private static void requireNoRemainsAfter(MappedFile file, long record)
      throws MalformedException {
    int length = record + HEAD_BYTES > file.size() ? 0 : file.intAt(record + Long.BYTES);
    if (length > 0 && requireNoRecordFrom(file, record + HEAD_BYTES + length + 1L)) {
      throw notTheLast(record);
    }
  }

  /// Fails if an intact record begins at or after a position. It tries each position, because a
  /// damaged length does not show where the next record begins.
  ///
  /// @return whether any byte from that position on is not zero
  private static boolean requireNoRecordFrom(MappedFile file, long start)
      throws MalformedException {
    boolean hasRemains = false;
    for (long position = start; position < file.size(); ) {
      if (position + 2 * Long.BYTES <= file.size()
          && file.longAt(position) == 0
          && file.longAt(position + Long.BYTES) == 0) {
        position += Long.BYTES;
      } else if (lengthAt(file, position) > 0) {
        throw notTheLast(start);
      } else {
        hasRemains |= file.byteAt(position++) != 0;
      }
    }
    return hasRemains;
  }

  private static MalformedException notTheLast(long record) {
    return new MalformedException(
        "the record at byte %s is damaged, and others follow it".formatted(record));
  }
}
