package io.quorate.replica.catchup;

import io.quorate.journal.HeapDisk;
import io.quorate.replica.ports.DiskSpace;

final class Limits {
  private Limits() {}

  /// The limits of a node whose disk has no end.
  static ImageLimits ofRate(long bytesPerSecond) {
    return new ImageLimits(bytesPerSecond, new DiskSpace(new HeapDisk(), (_, _) -> {}, 0));
  }
}
