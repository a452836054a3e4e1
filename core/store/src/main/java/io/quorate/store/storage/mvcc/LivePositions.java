package io.quorate.store.storage.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The positions of the versions that were live at a revision, for a reader that goes through all
/// changes in order. One scan of the index collects them, which saves the reader a seek for each
/// change.
///
/// Only one slice (a contiguous part) of the positions is in memory at a time, and each further
/// slice needs another scan. A scan advances a little with each call of [#covers], so that no call
/// takes long. Until the scan is complete, the reader has to seek.
public final class LivePositions implements AutoCloseable {
  /// The default number of positions in one slice. That many positions take 8 MiB.
  private static final int CAPACITY = 1 << 20;

  private static final int STEP_KEYS = 64;

  /// The maximum number of slices (parts of the positions that each need a scan of the index). With
  /// more slices, the scans would cost as much as one seek for each change, so no further scan
  /// begins.
  private static final int MAX_SLICES = 16;

  /// A position is packed into one number: the distance of its revision from [#firstRevision], and
  /// this many low bits for its place within the revision.
  private static final int SUB_BITS = Integer.SIZE - 1;

  private final Keys keys;
  private final long revision;
  private final int capacity;

  private Keys.@Nullable Walk scan;
  private long scannedKeys;

  // The current slice holds the positions from `start` to `end` (exclusive), relative to
  // `firstRevision`.
  private long firstRevision;
  private long start;
  private long end;
  private long[] positions = new long[1];
  private int count;

  public LivePositions(Keys keys, long revision) {
    this(keys, revision, CAPACITY);
  }

  LivePositions(Keys keys, long revision, int capacity) {
    this.keys = keys;
    this.revision = revision;
    this.capacity = capacity;
  }

  /// Whether the slice in memory covers the change at `mod` and `sub`, so that [#contains] can tell
  /// if that change was live. If it does not, this method advances the scan of the index by one
  /// step, unless the limit on slices is reached.
  boolean covers(long mod, int sub) {
    if (scan == null && isInSlice(positionOf(mod, sub))) {
      return true;
    }
    if (scannedKeys <= (long) MAX_SLICES * capacity) {
      advance(scan == null ? beginSlice(mod, sub) : scan);
    }
    return false;
  }

  boolean contains(long mod, int sub) {
    return Arrays.binarySearch(positions, 0, count, positionOf(mod, sub)) >= 0;
  }

  /// Packs a revision and a sub-revision into one number, which is relative to the first revision
  /// of the slice in memory.
  ///
  /// @return -1 if the revision is before the slice, or too far from its start
  private long positionOf(long mod, int sub) {
    long distance = mod - firstRevision;
    return distance < 0 || distance > Integer.MAX_VALUE ? -1 : (distance << SUB_BITS) | sub;
  }

  private boolean isInSlice(long position) {
    return position >= start && position < end;
  }

  private Keys.Walk beginSlice(long mod, int sub) {
    firstRevision = mod;
    start = sub;
    end = Long.MAX_VALUE;
    count = 0;
    scannedKeys = 0;
    scan = keys.walk(KeyRange.ALL, revision);
    return scan;
  }

  private void advance(Keys.Walk walk) {
    for (int i = 0; i < STEP_KEYS; i++) {
      if (!walk.next()) {
        walk.close();
        scan = null;
        Arrays.sort(positions, 0, count);
        return;
      }
      scannedKeys++;
      long position = positionOf(walk.version().mod(), walk.version().sub());
      if (isInSlice(position)) {
        add(position);
      }
    }
  }

  /// Adds a position to the slice, which is the part of the positions that is in memory. If the
  /// slice is then full, its highest quarter is dropped, and the next slice will cover those
  /// positions.
  private void add(long position) {
    positions[count++] = position;
    if (count == capacity) {
      Arrays.sort(positions);
      count -= capacity / 4;
      end = positions[count];
    } else if (count == positions.length) {
      positions = Arrays.copyOf(positions, Math.min(capacity, 2 * count));
    }
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
  }
}
