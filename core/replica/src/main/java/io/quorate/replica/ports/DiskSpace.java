package io.quorate.replica.ports;

import io.quorate.journal.Disk;

/// Measures the free space on a node's disk, and sets its reserve.
public final class DiskSpace implements DiskRoom {
  /// The reserve for rewrites is this fraction of the disk, up to a maximum.
  private static final int REWRITE_PART = 10;

  private static final long MAX_REWRITE_BYTES = 1 << 30;

  private static final int JOURNAL_SEGMENTS = 2;

  /// The whole reserve is at most this fraction of the disk.
  private static final int MAX_PART = 4;

  /// The disk is measured again before writes of a byte per nanosecond could reach the reserve.
  private static final long MIN_INTERVAL_NANOS = 20_000_000;

  private static final long MAX_INTERVAL_NANOS = 1_000_000_000;

  /// A disk counts as full for this long after it was, unless it has room. Rewrites move the free
  /// space up and down, and each change may move leaders.
  private static final long FULL_NANOS = 3_000_000_000L;

  private final Disk disk;
  private final Worker reader;
  private final long segmentBytes;

  private volatile Disk.Space space;
  private long fullUntil = Long.MIN_VALUE;
  private boolean isFull;
  private long measuresAt = Long.MIN_VALUE;

  /// @param reader measures the disk
  /// @param segmentBytes the size of a journal segment
  public DiskSpace(Disk disk, Worker reader, long segmentBytes) {
    this.disk = disk;
    this.reader = reader;
    this.segmentBytes = segmentBytes;
    this.space = disk.space();
    this.isFull = space.free() < reserveBytes();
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
            long toReserve = space.free() - reserveBytes();
            fullUntil = toReserve < 0 ? now + FULL_NANOS : fullUntil;
            isFull = now < fullUntil && roomBytes() == 0;
            measuresAt = now + Math.clamp(toReserve, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
          });
    }
  }

  @Override
  public boolean isFull() {
    return isFull;
  }

  public long totalBytes() {
    return space.total();
  }

  @Override
  public long freeBytes() {
    return space.free();
  }

  @Override
  public long reserveBytes() {
    long journal = JOURNAL_SEGMENTS * segmentBytes;
    return Math.min(rewriteBytes(space.total()) + journal, space.total() / MAX_PART);
  }

  /// The part of the reserve that is for rewrites, on a disk of this size.
  public static long rewriteBytes(long totalBytes) {
    return Math.min(totalBytes / REWRITE_PART, MAX_REWRITE_BYTES);
  }
}
