package io.quorate.replica.catchup;

import io.quorate.journal.HeapDisk;
import io.quorate.replica.ports.DiskSpace;

final class Limits {
  private Limits() {}

  /// The limits for receiving images on a node with unlimited disk space.
  static ImageLimits ofRate(long bytesPerSecond) {
    return new ImageLimits(bytesPerSecond, new DiskSpace(new HeapDisk(), (_, _) -> {}, 0));
  }
}
