package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.Folder;

/// Writes the files that an image carries to an empty folder, one after another.
public final class FileCopies {
  /// Received bytes are buffered until they reach the size of this many appends to a value file,
  /// because each write needs an fsync.
  private static final int APPENDS = 8;

  private final Folder folder;
  private final long writeBytes;
  private final WireWriter collected = new WireWriter();
  private long lastNumber;
  private String file = "";
  private long position;

  public FileCopies(Folder folder, ValueLog.Sizes sizes) {
    this.folder = folder;
    this.writeBytes = (long) APPENDS * sizes.appendBytes();
  }

  /// Appends received bytes to the copy of the value file with the given number, which is one of
  /// the files of a [StoredState].
  ///
  /// @throws MalformedException if a file with a higher number has begun
  public void add(long number, Bytes bytes) throws MalformedException {
    if (number < lastNumber) {
      throw outOfOrder(ValueFiles.nameOf(number));
    }
    lastNumber = number;
    collect(ValueFiles.nameOf(number), bytes);
  }

  /// Adds the next bytes of one of an engine's own files.
  ///
  /// @throws MalformedException if a file with a later name has begun
  public void add(String name, Bytes bytes) throws MalformedException {
    if (name.compareTo(file) < 0) {
      throw outOfOrder(name);
    }
    collect(name, bytes);
  }

  private MalformedException outOfOrder(String name) {
    return new MalformedException("the snapshot has file %s after file %s".formatted(name, file));
  }

  private void collect(String name, Bytes bytes) {
    if (!name.equals(file)) {
      flush();
      file = name;
      position = 0;
    }
    collected.raw(bytes);
    if (collected.length() >= writeBytes) {
      flush();
    }
  }

  /// The number of buffered bytes, which the next [#flush] writes.
  public long bufferedBytes() {
    return collected.length();
  }

  /// Writes the buffered bytes to their file, and makes them durable.
  public void flush() {
    if (collected.length() > 0) {
      var bytes = Bytes.of(collected.array(), 0, collected.length());
      folder.append(file, position, bytes);
      position += bytes.length();
      collected.clear();
    }
  }
}
