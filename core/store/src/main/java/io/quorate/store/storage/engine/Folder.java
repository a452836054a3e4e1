package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import java.util.List;

/// Append-only files that belong to an [Engine], and are deleted with it: a port.
///
/// One thread at a time may change files; any thread may read meanwhile. Storage errors are thrown
/// as [EngineException].
public interface Folder {
  /// The names of all files, in order.
  List<String> list();

  /// Where a file is, for messages.
  String pathOf(String name);

  /// The length of a file that exists.
  long length(String name);

  /// Appends to a file, and creates it if necessary. The bytes are durable when the call returns. A
  /// crash during the call may leave any part of them.
  ///
  /// @param position the length that the file must have. Any other is damage
  void append(String name, long position, Bytes bytes);

  /// Reads `count` bytes, and fewer only at the end of the file.
  Bytes read(String name, long position, int count);

  /// Some bytes of a file.
  record Extent(String name, long position, int count) {}

  /// Like [#read] for each extent. A disk may read them in parallel.
  default List<Bytes> readAll(List<Extent> extents) {
    return extents.stream().map(each -> read(each.name, each.position, each.count)).toList();
  }

  /// Deletes a file durably.
  void delete(String name);
}
