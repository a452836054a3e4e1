package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.Folder;

/// Writes the files of a [StoredState] to an empty folder.
public final class FileCopies {
  /// Bytes are collected up to the size of this many appends, because each write needs an fsync.
  private static final int APPENDS = 8;

  private final Folder folder;
  private final long writeBytes;
  private final WireWriter collected = new WireWriter();
  private long file;
  private long position;

  public FileCopies(Folder folder, ValueLog.Sizes sizes) {
    this.folder = folder;
    this.writeBytes = (long) APPENDS * sizes.appendBytes();
  }

  /// Adds the next bytes of a file.
  ///
  /// @throws MalformedException if a later file has begun
  public void add(long number, Bytes bytes) throws MalformedException {
    if (number < file) {
      throw new MalformedException("image has file %s after file %s".formatted(number, file));
    } else if (number > file) {
      flush();
      file = number;
      position = 0;
    }
    collected.raw(bytes);
    if (collected.length() >= writeBytes) {
      flush();
    }
  }

  /// Makes all bytes durable.
  public void flush() {
    if (collected.length() > 0) {
      var bytes = Bytes.of(collected.array(), 0, collected.length());
      folder.append(ValueFiles.nameOf(file), position, bytes);
      position += bytes.length();
      collected.clear();
    }
  }
}
