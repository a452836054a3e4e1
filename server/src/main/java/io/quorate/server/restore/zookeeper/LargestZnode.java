package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;

/// The znode of a tree that needs the largest request.
///
/// @param bytes the length of its data
public record LargestZnode(String path, int bytes) {
  /// An allowance in bytes for the fields of a request or reply other than the znode's path and
  /// data.
  private static final int OVERHEAD_BYTES = 128;

  public int requestBytes() {
    return Bytes.utf8(path).length() + bytes + OVERHEAD_BYTES;
  }
}
