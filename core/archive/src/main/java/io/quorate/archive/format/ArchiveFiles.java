package io.quorate.archive.format;

import io.quorate.base.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;

/// Port to the directory of an archive. Different threads may use different files.
public interface ArchiveFiles {
  /// The sizes of the files by their names.
  SortedMap<String, Long> list() throws IOException;

  InputStream read(String name, long offset) throws IOException;

  /// Creates or empties a file that only its owner may read. Its name is durable afterwards.
  Output create(String name) throws IOException;

  /// Makes the content of a file durable that another process has written.
  void force(String name) throws IOException;

  /// The new name is durable afterwards.
  void rename(String from, String to) throws IOException;

  /// Deletes a file durably, if it exists.
  void delete(String name) throws IOException;

  /// Whether the disk has almost no free space.
  boolean isFull();

  /// A file that grows at its end.
  interface Output extends Closeable {
    void append(Bytes bytes) throws IOException;

    void force() throws IOException;
  }
}
