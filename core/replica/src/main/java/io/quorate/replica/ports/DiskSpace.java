package io.quorate.replica.ports;

import io.quorate.journal.Disk;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/// Measures the free space on a node's disk, sets the size of its reserve, and tracks what each
/// group has taken from the grants of that reserve.
public final class DiskSpace implements DiskRoom {
  /// The divisor that gives the disk space reserved for rewriting files: the size of the disk
  /// divided by this number, up to a maximum.
  private static final int REWRITE_PART = 10;

  private static final long MAX_REWRITE_BYTES = 1 << 30;

  private static final int JOURNAL_SEGMENTS = 2;

  /// The whole reserve is at most the size of the disk divided by this number.
  private static final int MAX_PART = 4;

  /// The shortest interval between two measurements of the free space. The actual interval is the
  /// time in which writes at 1 GB/s would leave only the reserve free, clamped between this minimum
  /// and [#MAX_INTERVAL_NANOS].
  private static final long MIN_INTERVAL_NANOS = 20_000_000;

  private static final long MAX_INTERVAL_NANOS = 1_000_000_000;

  /// A disk still counts as full for this long after its free space was last below the reserve,
  /// unless it has plenty of room again. This hysteresis is needed because rewrites move the free
  /// space up and down, and each change between full and not full may move leaders.
  private static final long FULL_NANOS = 3_000_000_000L;

  private final Disk disk;
  private final Worker reader;
  private final long segmentBytes;
  private final Map<Integer, Account> accounts = new TreeMap<>();

  private volatile Disk.Space space;
  private long fullUntil = Long.MIN_VALUE;
  private boolean isFull;
  private long measuresAt = Long.MIN_VALUE;

  /// Creates the tracker, and measures the disk for the first time.
  ///
  /// @param reader the worker that measures the disk from then on
  /// @param segmentBytes the size of a journal segment
  public DiskSpace(Disk disk, Worker reader, long segmentBytes) {
    this.disk = disk;
    this.reader = reader;
    this.segmentBytes = segmentBytes;
    this.space = disk.space();
    this.isFull = space.free() < reserveBytes();
  }

  /// Starts to measure the free space on a worker if the next measurement is due.
  public void turn(long now) {
    if (now >= measuresAt) {
      measuresAt = Long.MAX_VALUE;
      reader.run(
          this::measure,
          () -> {
            long toReserve = space.free() - reserveBytes();
            fullUntil = toReserve < 0 ? now + FULL_NANOS : fullUntil;
            isFull = now < fullUntil && !hasRoom();
            measuresAt = now + Math.clamp(toReserve, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
          });
    }
  }

  /// Measures the free space now. This may wait for the disk, so never call it in the loop. Workers
  /// take turns, so that an older measurement cannot replace a newer one.
  public synchronized void measure() {
    space = disk.space();
  }

  /// Returns one group's view of the disk, which tracks that group's use of the reserve until
  /// [#forget] is called.
  public DiskRoom forGroup(int number) {
    return accounts.computeIfAbsent(number, _ -> new Account());
  }

  /// Forgets how much of the reserve a group has used, because the group has left this node.
  public void forget(int number) {
    accounts.remove(number);
  }

  private final class Account implements DiskRoom {
    private final Map<Purpose, Long> taken = new EnumMap<>(Purpose.class);

    @Override
    public long freeBytes() {
      return DiskSpace.this.freeBytes();
    }

    @Override
    public long reserveBytes() {
      return DiskSpace.this.reserveBytes();
    }

    @Override
    public long shareOf(Purpose purpose) {
      return grantOf(purpose) / 2 / Math.max(1, accounts.size());
    }

    /// Records how much of the reserve the group has taken for a purpose, and returns whether it
    /// may take more. Half of the space for that purpose is divided into equal shares for the
    /// groups. What the groups take beyond their shares must together fit into the other half.
    @Override
    public boolean charge(Purpose purpose, long bytes) {
      taken.put(purpose, bytes);
      long share = shareOf(purpose);
      return bytes < share
          || accounts.values().stream()
                  .mapToLong(each -> Math.max(0, each.taken.getOrDefault(purpose, 0L) - share))
                  .sum()
              < grantOf(purpose) / 2;
    }
  }

  /// Whether the free space is below the reserve, or was a moment ago.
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
