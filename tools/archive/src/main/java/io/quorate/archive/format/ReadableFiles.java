package io.quorate.archive.format;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SortedMap;

/// Port to a directory or a bucket with archives.

public interface ReadableFiles {
  /// Thrown if a file has disappeared, or its storage knows that it is damaged. Other files may
  /// still be readable.
  final class UnreadableException extends IOException {
    public UnreadableException(String why) {
      super(why);
    }
  }

  /// Lists the files, and returns the size of each by its name.
  SortedMap<String, Long> list() throws IOException;

  InputStream read(String name, long offset) throws IOException;

  /// Announces which files will be read next, and in which order, so that they can be fetched
  /// together.
  default void willRead(List<String> names) {}
}
