package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Folder;

/// Reads the records for one scan of `REV`. They mostly follow each other in their files, so one
/// read fetches many. A record shares its array with its neighbours, so the scan must not keep it.
final class ReadAhead {
  private static final int BYTES = 128 << 10;

  /// Reading this many bytes in vain takes about as long as a read of its own.
  private static final int MAX_GAP = 16 << 10;

  private final Folder folder;

  // The bytes of the last read, and their place.
  private Bytes bytes = Bytes.EMPTY;
  private long file = -1;
  private long start;

  ReadAhead(Folder folder) {
    this.folder = folder;
  }

  /// The bytes of a record; fewer if its file is too short.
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
