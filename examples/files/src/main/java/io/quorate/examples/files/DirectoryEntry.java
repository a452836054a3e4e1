package io.quorate.examples.files;

import java.time.Instant;

/// A file or directory, as its directory lists it.
///
/// @param id the number under which a file's content or a directory's entries are stored. It stays
///   the same when the file or directory is moved
/// @param size in bytes; 0 for a directory
public record DirectoryEntry(
    String name, boolean isDirectory, String id, long size, Instant changed) {
  static final DirectoryEntry ROOT = directory("/", "root");

  static DirectoryEntry directory(String name, String id) {
    return new DirectoryEntry(name, true, id, 0, Instant.EPOCH);
  }

  DirectoryEntry renamed(String newName) {
    return new DirectoryEntry(newName, isDirectory, id, size, changed);
  }

  /// Encodes this entry as the text that is stored. The entry's name is not in the text, because it
  /// is a part of the key.
  String encode() {
    return "%s %s %s %s".formatted(isDirectory ? "directory" : "file", id, size, changed);
  }

  static DirectoryEntry decode(String name, String stored) {
    var parts = stored.split(" ");
    return new DirectoryEntry(
        name,
        parts[0].equals("directory"),
        parts[1],
        Long.parseLong(parts[2]),
        Instant.parse(parts[3]));
  }
}
