package io.quorate.replica;

import io.quorate.journal.HeapDisk;

final class Limits {
  private Limits() {}

  /// The limits of a node whose disk has no end.
  static ImageLimits ofRate(long bytesPerSecond) {
    return new ImageLimits(bytesPerSecond, new DiskSpace(new HeapDisk(), (_, _) -> {}, 0));
  }
}
