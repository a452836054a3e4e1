package io.quorate.journal;

import io.quorate.base.Bytes;
import io.quorate.base.InvariantException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The files of a journal: the segments in use, the next one, and an old one that can be reused.
final class Segments {
  static final String DIRECTORY = "journal";

  /// Maximum size of the first segment. Writing 64 MiB of zeros would delay the start of a new
  /// node, or the flushes of its first writes.
  private static final long FIRST_BYTES = 4 << 20;

  /// The threshold below which the disk counts as having no free space at all.
  private static final long SPARE_BYTES = 512 << 10;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Disk disk;
  private final Bytes diskId;
  private final long capacityBytes;
  private final ArrayDeque<Segment> inUse = new ArrayDeque<>();

  private boolean preparing;
  private boolean prepared;
  private @Nullable String retired;

  /// Whether the preparation of the next segment is put off for lack of space. That segment is then
  /// prepared only when the current one is full and the disk has room for it.
  private boolean isDeferring;

  /// The number of the first segment that is free of erased records. The files of earlier segments
  /// may hold such records, and are not reused. When an erasure begins, the number is [#UNKNOWN]
  /// until the preparation of a segment without old content starts.
  private long firstClean;

  Segments(Disk disk, Bytes diskId, long capacityBytes) {
    this.disk = disk;
    this.diskId = diskId;
    this.capacityBytes = capacityBytes;
  }

  /// Adds a segment that was found on disk at a start. Segments must be added in ascending order.
  void found(Segment segment) {
    inUse.addLast(segment);
  }

  /// Records that the next segment already exists.
  void foundPrepared() {
    prepared = true;
  }

  /// Creates the first segment of a new disk, durably.
  static void createFirst(Disk disk, Bytes diskId, long capacityBytes) {
    make(disk, diskId, 1, capacityBytes, null);
  }

  /// The size of a new file: each segment is twice as large as the last, up to the capacity.
  private static long sizeOf(long number, long capacityBytes) {
    long bytes = FIRST_BYTES;
    for (long earlier = 1; earlier < number && bytes < capacityBytes; earlier++) {
      bytes *= 2;
    }
    return Math.min(bytes, capacityBytes);
  }

  /// Creates a segment with durable name, header and length. The rest is zeros, or old content if a
  /// file is reused.
  private static void make(
      Disk disk, Bytes diskId, long number, long capacityBytes, @Nullable String recycled) {
    var name = Segment.name(number);
    var unfinished = name + ".new";
    if (recycled != null) {
      disk.rename(recycled, unfinished);
      // The rename of the reused file must be durable before its header is overwritten. Otherwise a
      // crash could leave the new header in a file with the old name.
      disk.forceDirectory(DIRECTORY);
    }
    try (var file = disk.open(unfinished)) {
      var head = Segment.header(number, diskId);
      file.write(0, head.array(), head.offset(), head.length());
      if (recycled == null) {
        file.zeroFill(head.length(), sizeOf(number, capacityBytes), number > 1);
      }
      file.force();
    }
    disk.rename(unfinished, name);
    disk.forceDirectory(DIRECTORY);
  }

  Segment current() {
    return inUse.getLast();
  }

  /// Returns the oldest segment to keep in order to retain at least `bytes` in completed segments.
  /// At least one completed segment is kept. A journal's first segments are smaller than usual, so
  /// enough of them are kept to make up one segment of the usual size. If all segments together are
  /// too small, the result is the oldest segment.
  Segment oldestRecent(long bytes) {
    var newestFirst = inUse.descendingIterator();
    var oldest = newestFirst.next();
    long wanted = Math.max(1, bytes);
    for (long kept = 0; kept < wanted && newestFirst.hasNext(); kept += oldest.end()) {
      oldest = newestFirst.next();
      if (sizeOf(oldest.number, capacityBytes) < capacityBytes) {
        wanted = Math.max(wanted, capacityBytes);
      }
    }
    return oldest;
  }

  Iterable<Segment> all() {
    return inUse;
  }

  /// The segment with the last frame. The newest segment may still be empty. Null if there is no
  /// frame.
  @Nullable Segment withLastFrame() {
    var newestFirst = inUse.descendingIterator();
    while (newestFirst.hasNext()) {
      var segment = newestFirst.next();
      if (segment.lastFrame() >= segment.firstFrame()) {
        return segment;
      }
    }
    return null;
  }

  /// The total size of the segment that holds a frame and of all later segments.
  long bytesFrom(long frame) {
    long bytes = 0;
    for (var segment : inUse) {
      bytes += segment.lastFrame() < frame ? 0 : segment.end();
    }
    return bytes;
  }

  int count() {
    return inUse.size();
  }

  /// Prepares the next segment at a start, if the disk has room for it. Otherwise deletes that
  /// segment if it exists, because the storage engine needs space to open: several megabytes if it
  /// has many files or long keys.
  void prepareNextIfRoom() {
    isDeferring = disk.space().free() < capacityBytes + SPARE_BYTES;
    if (isDeferring && prepared) {
      deleteSpare();
    }
    prepareNext();
  }

  /// Deletes the prepared next segment if the disk has no space.
  ///
  /// @return whether it has deleted the segment
  boolean giveUpSpare() {
    if (!prepared || disk.space().free() >= SPARE_BYTES) {
      return false;
    }
    deleteSpare();
    return true;
  }

  private void deleteSpare() {
    prepared = false;
    isDeferring = true;
    disk.delete(Segment.name(current().number + 1));
  }

  /// Creates the next segment in the background, unless it exists.
  void prepareNext() {
    if (preparing || (prepared && firstClean != UNKNOWN) || isDeferring) {
      return;
    }
    boolean exists = prepared;
    prepared = false;
    preparing = true;
    long number = current().number + 1;
    firstClean = firstClean == UNKNOWN ? number : firstClean;
    var recycled = retired;
    retired = null;
    disk.inBackground(
        exists ? () -> wipe(number) : () -> make(disk, diskId, number, capacityBytes, recycled),
        () -> {
          preparing = false;
          prepared = true;
        });
  }

  /// Overwrites a prepared segment with zeros, because it may be a reused file that still has its
  /// old records.
  private void wipe(long number) {
    try (var file = disk.open(Segment.name(number))) {
      file.zeroFill(Frame.SECTOR, file.length(), true);
    }
  }

  /// Begins to erase the present records: prepares a next segment without old content, and stops
  /// reusing the files of earlier segments.
  void beginErasure() {
    firstClean = UNKNOWN;
    deleteRetired();
    prepareNext();
  }

  /// Whether an erasure of old records needs a call of [#roll], either to switch to the segment
  /// without old content, or to resume the preparation of that segment after it was put off for
  /// lack of space.
  boolean wantsRoll() {
    return firstClean == UNKNOWN ? isDeferring : current().number < firstClean;
  }

  /// The oldest segment that was begun after the last [#beginErasure]; null if there is none yet.
  @Nullable Segment oldestClean() {
    return inUse.stream().filter(each -> each.number >= firstClean).findFirst().orElse(null);
  }

  boolean isErased() {
    return inUse.getFirst().number >= firstClean;
  }

  /// Switches to the prepared segment.
  ///
  /// @return false if it does not exist yet, so that the current segment must grow
  boolean roll(long nextFrame) {
    isDeferring =
        isDeferring
            && retired == null
            && disk.space().free() < sizeOf(current().number + 1, capacityBytes);
    if (!prepared) {
      return false;
    }
    prepared = false;
    long number = current().number + 1;
    inUse.addLast(new Segment(number, disk.open(Segment.name(number)), nextFrame));
    return true;
  }

  /// Deletes the segments that end before `frame`, except that one file of the usual segment size
  /// is kept for reuse.
  void retireBefore(long frame) {
    while (inUse.size() > 1 && inUse.getFirst().lastFrame() < frame) {
      var segment = inUse.removeFirst();
      boolean reusable =
          retired == null && segment.number >= firstClean && segment.file.length() == capacityBytes;
      segment.file.close();
      if (reusable) {
        retired = segment.name;
      } else {
        disk.delete(segment.name);
      }
    }
  }

  /// Deletes the segment that waits for its reuse, if there is one.
  void deleteRetired() {
    if (retired != null) {
      disk.delete(retired);
      retired = null;
    }
  }

  Segment segmentOf(long frame) {
    for (var segment : inUse) {
      if (segment.holds(frame)) {
        return segment;
      }
    }
    throw new InvariantException("frame %s has been deleted".formatted(frame));
  }

  void close() {
    inUse.forEach(segment -> segment.file.close());
  }
}
