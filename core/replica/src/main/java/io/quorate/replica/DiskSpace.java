package io.quorate.replica;

import io.quorate.journal.Disk;

/// The free space on a node's disk, and the part of it that is the *reserve*.
///
/// The reserve is for the journal, and for the work that frees space: a rewrite needs room for its
/// copy before it deletes the original.
public final class DiskSpace {
  /// The reserve for rewrites is this fraction of the disk, up to a maximum.
  private static final int REWRITE_PART = 10;

  private static final long MAX_REWRITE_BYTES = 1 << 30;

  private static final int JOURNAL_SEGMENTS = 2;

  /// The whole reserve is at most this fraction of the disk.
  private static final int MAX_PART = 4;

  /// The disk is measured again before writes of a byte per nanosecond could reach the reserve.
  private static final long MIN_INTERVAL_NANOS = 20_000_000;

  private static final long MAX_INTERVAL_NANOS = 1_000_000_000;

  private final Disk disk;
  private final Worker reader;
  private final long segmentBytes;

  private Disk.Space space;
  private long measuresAt = Long.MIN_VALUE;

  /// @param reader measures the disk
  /// @param segmentBytes the size of a journal segment
  public DiskSpace(Disk disk, Worker reader, long segmentBytes) {
    this.disk = disk;
    this.reader = reader;
    this.segmentBytes = segmentBytes;
    this.space = disk.space();
  }

  /// Begins a measurement if the last one is old.
  public void turn(long now) {
    if (now >= measuresAt) {
      measuresAt = Long.MAX_VALUE;
      var measured = new Disk.Space[1];
      reader.run(
          () -> measured[0] = disk.space(),
          () -> {
            space = measured[0];
            long toReserve = Math.abs(space.free() - reserveBytes());
            measuresAt = now + Math.clamp(toReserve, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
          });
    }
  }

  public long totalBytes() {
    return space.total();
  }

  public long freeBytes() {
    return space.free();
  }

  public long reserveBytes() {
    long rewrites = Math.min(space.total() / REWRITE_PART, MAX_REWRITE_BYTES);
    return Math.min(rewrites + JOURNAL_SEGMENTS * segmentBytes, space.total() / MAX_PART);
  }

  /// Whether only the reserve is left.
  public boolean isFull() {
    return space.free() < reserveBytes();
  }

  /// The space for further replicas. It ends well before the reserve, so that a copy never stops
  /// the writes of other groups.
  public long roomBytes() {
    return Math.max(0, space.free() - reserveBytes() - reserveBytes() / 2);
  }
}
