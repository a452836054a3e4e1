package io.quorate.archive.upload;

import io.quorate.archive.format.ReadableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// Port to the remote storage that holds the copy of an archive. Thread-safe. An upload that is
/// interrupted leaves the file in the bucket as it was.
public interface Bucket extends ReadableFiles {
  /// Creates or replaces a file with the first `length` bytes of a stream.
  void put(String name, InputStream content, long length) throws IOException;

  /// Creates or replaces a file in the bucket by uploading a whole file from the archive's
  /// directory.
  void copy(String local, String name) throws IOException;

  /// Deletes the named files, and ignores those that do not exist.
  void delete(List<String> names) throws IOException;
}
