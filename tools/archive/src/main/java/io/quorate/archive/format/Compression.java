package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;

/// Port to the compression of frames. Thread-safe.
public interface Compression {
  Bytes pack(Bytes content);

  /// @param length the length of the content
  Bytes unpack(Bytes packed, int length) throws MalformedException;
}
