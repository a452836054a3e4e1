package io.quorate.archive.format;

import io.quorate.base.Bytes;
import java.io.Closeable;
import java.io.IOException;

/// Port to the directory in which a command writes an archive. Different threads may use different
/// files.
public interface ArchiveFiles extends ReadableFiles {
  boolean has(String name);

  /// Creates or empties a file that only its owner may read. The file's directory entry is durable
  /// when this method returns.
  Output create(String name) throws IOException;

  /// Creates an empty file, unless it exists.
  default void touch(String name) throws IOException {
    if (!has(name)) {
      create(name).close();
    }
  }

  /// Forces to disk a file that another process has written.
  void force(String name) throws IOException;

  /// Renames a file durably.
  void rename(String from, String to) throws IOException;

  /// Deletes a file durably, if it exists.
  void delete(String name) throws IOException;

  /// Whether the disk has almost no free space.
  boolean isFull();

  /// A file that is open for appending.
  interface Output extends Closeable {
    void append(Bytes bytes) throws IOException;

    void force() throws IOException;
  }
}
