package io.quorate.simulation.world;

import io.quorate.base.Bytes;
import io.quorate.simulation.checks.JournalFrames;

/// A frame of the journal that is written, but not yet durable.
record FrameUnderWay(String file, long position, Bytes frame) {
  /// Whether any part of this frame is durable on the disk.
  boolean isTorn(SimulatedDisk disk) {
    var durable = disk.durable(file);
    long end = Math.min(durable.length(), position + JournalFrames.length(frame));
    for (long at = position; at < end; at++) {
      if (durable.at((int) at) != 0) {
        return true;
      }
    }
    return false;
  }

  boolean survived(SimulatedDisk disk) {
    // The comparison ignores the padding after the frame's body.
    int length = JournalFrames.length(frame);
    var left = disk.written(file);
    return left.length() >= position + length
        && left.slice((int) position, length).equals(frame.slice(0, length));
  }
}
