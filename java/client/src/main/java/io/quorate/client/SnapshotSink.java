package io.quorate.client;

import java.io.IOException;

/// Receives a snapshot in pieces.
public interface SnapshotSink {
  /// Receives the next piece of the snapshot.
  ///
  /// @param remaining the number of bytes still to come, as reported by the server
  void take(byte[] piece, long remaining) throws IOException;
}
