package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.util.List;

/// The port for append-only files that belong to an [Engine], and are deleted with it.
///
/// One thread at a time may change files; any thread may read meanwhile. Storage errors are thrown
/// as [EngineException].
public interface Folder {
  /// The names of all files, in order.
  List<String> list();

  /// Returns the location of a file, for use in messages.
  String pathOf(String name);

  /// The length of a file that exists.
  long length(String name);

  /// Appends to a file, and creates it if necessary. The bytes are durable when the call returns. A
  /// crash during the call may leave any part of them.
  ///
  /// @param position the length that the file must have. Any other length counts as damage
  void append(String name, long position, Bytes bytes);

  /// Reads `count` bytes, and fewer only at the end of the file.
  Bytes read(String name, long position, int count);

  /// A range of bytes to read from a file: a head of `headLength` bytes, followed by a body.
  ///
  /// @param body the buffer that a read overwrites with the body
  record Extent(String name, long position, int headLength, Bytes body) {
    public int count() {
      return headLength + body.length();
    }

    /// Splits the bytes that were read for this extent, and copies the body into the extent's
    /// buffer.
    ///
    /// @return the head; empty if the bytes are incomplete
    public Bytes fill(ByteBuffer bytes) {
      if (bytes.remaining() < count()) {
        return Bytes.EMPTY;
      }
      var head = new byte[headLength];
      bytes.get(head).get(body.array(), body.offset(), body.length());
      return Bytes.of(head);
    }
  }

  /// Reads several byte ranges of files. Each range's body goes into its own buffer (see
  /// [Extent#fill]), and the heads are returned. An implementation may read the ranges in parallel.
  default List<Bytes> readAll(List<Extent> extents) {
    return extents.stream()
        .map(each -> each.fill(read(each.name, each.position, each.count()).asByteBuffer()))
        .toList();
  }

  /// Deletes a file durably.
  void delete(String name);
}
