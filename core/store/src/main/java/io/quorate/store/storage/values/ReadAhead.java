package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Folder;

/// Reads the records of value files for one scan of `REV`. The records mostly follow each other in
/// their files, so one read fetches many of them. A record shares its array with its neighbours, so
/// the scan must not keep a record.
final class ReadAhead {
  private static final int BYTES = 128 << 10;

  /// The largest gap between two records that the read-ahead still treats as sequential. Reading
  /// this many unneeded bytes takes about as long as a separate read.
  private static final int MAX_GAP = 16 << 10;

  private final Folder folder;

  // These fields hold the bytes of the last read, and the file and offset that they came from.
  private Bytes bytes = Bytes.EMPTY;
  private long file = -1;
  private long start;

  ReadAhead(Folder folder) {
    this.folder = folder;
  }

  /// Returns the bytes of the record that a pointer refers to, or fewer bytes if its file is too
  /// short.
  Bytes record(Pointer pointer) {
    long offset = pointer.position() - start;
    int length = pointer.length();

    if (pointer.file() != file || offset < 0 || offset > bytes.length() + MAX_GAP) {
      read(pointer.file(), pointer.position(), length);
      return bytes;
    } else if (offset + length <= bytes.length()) {
      return bytes.slice((int) offset, length);
    }
    var known = bytes.from((int) Math.min(offset, bytes.length()));
    int missing = length - known.length();
    read(file, pointer.position() + known.length(), missing > BYTES / 2 ? missing : BYTES);
    var rest = bytes.slice(0, Math.min(missing, bytes.length()));
    return known.isEmpty() ? rest : known.concat(rest);
  }

  private void read(long otherFile, long position, int count) {
    file = otherFile;
    start = position;
    bytes = folder.read(ValueFiles.nameOf(file), position, count);
  }
}
