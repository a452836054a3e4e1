package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;

/// Port to the compression of frames. Thread-safe.
public interface Compression {
  Bytes pack(Bytes content);

  /// Decompresses the content of a frame.
  ///
  /// @param length the length of the uncompressed content
  Bytes unpack(Bytes packed, int length) throws MalformedException;
}
