package io.quorate.archive.format;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SortedMap;

/// Port to a directory or a bucket with archives.

public interface ReadableFiles {
  /// A file has gone, or its storage knows that it is damaged. Other files may still be read.
  final class UnreadableException extends IOException {
    public UnreadableException(String why) {
      super(why);
    }
  }

  /// The sizes of the files by their names.
  SortedMap<String, Long> list() throws IOException;

  InputStream read(String name, long offset) throws IOException;

  /// Announces the next files that are read, in their order, so that they can be fetched together.
  default void willRead(List<String> names) {}
}
