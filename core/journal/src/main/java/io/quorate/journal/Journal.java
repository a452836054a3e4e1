package io.quorate.journal;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The write-ahead log of a node, shared by all groups. All records that wait are written in one
/// frame with one flush (group commit).
///
/// Not thread-safe: only the node's loop uses it. One flush runs at a time. Records that are
/// appended meanwhile form the next frame.
public final class Journal {
  /// After this idle time in nanoseconds, an empty frame is written. It proves to the next start
  /// that the last frame with records was durable.
  private static final long PROOF_DELAY = 50_000_000;

  /// The delay in nanoseconds from the first frame after an end mark until the next end mark is
  /// written. An end mark records the length of the journal in a separate file.
  private static final long MARK_DELAY = 1_000_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  /// The settings of a journal.
  ///
  /// @param segmentBytes size of a segment file; less than 1 MiB only for simulated disks
  /// @param retentionBytes how much of the newest records is kept although no replica needs it
  public record Options(long segmentBytes, long retentionBytes) {
    public static final Options DEFAULT = new Options(64 << 20);

    public Options(long segmentBytes) {
      this(segmentBytes, 0);
    }

    public Options {
      if (segmentBytes < 1 << 16 || segmentBytes > 1 << 30) {
        throw new IllegalArgumentException(
            "the segment size must be between 64 KiB and 1 GiB, not " + segmentBytes);
      }
    }
  }

  /// Receives the journaled items in order.
  public interface Replay {
    /// One item of a frame. Its bytes remain valid after the call.
    ///
    /// @throws MalformedException if the item is not valid
    void item(long frame, int group, int type, Bytes content) throws MalformedException;
  }

  /// A check that compares the replayed journal items with the rest of the data directory. It runs
  /// while the journal is opened, before any file is changed.
  public interface Check {
    /// Throws if the replayed journal does not match the rest of the data directory.
    ///
    /// @param preceding the name of the segment file before the first one that was replayed, which
    ///   is deleted or lost; null if the journal still begins with its first segment
    void run(@Nullable String preceding) throws DamageException;
  }

  /// Callbacks to the owner of the journal.
  public interface Listener {
    /// Called when a new segment begins. The owner must now append a checkpoint of each group that
    /// has items waiting for the flush. A checkpoint is everything that the group needs at a
    /// restart, except decided entries. All other groups need one before their next item. Older
    /// segments are deleted once no group needs them.
    void onNewSegment();

    /// Called when further frames have become durable, so that [#durable()] has increased.
    void onDurable();
  }

  private final Disk disk;
  private final Segments segments;
  private final Bytes diskId;
  private final Listener listener;
  private final long retentionBytes;
  private final Map<Integer, Long> neededFrom = new TreeMap<>();

  private WireWriter pending = new WireWriter(1 << 16);
  private WireWriter underWay = new WireWriter(1 << 16);
  private boolean flushing;
  private long flushingSince;

  /// The size of the checkpoints in the first frame of the present segment; 0 after a start.
  private long checkpointBytes;

  private int itemStart;

  private long nextFrame;
  private int previous;
  private long durable;
  private long proofDue = NEVER;
  private boolean isFrugal;

  /// The oldest frame that the journal may retain among its [recent][#recentStart] records. Earlier
  /// frames are not retained, because an [erasure][#beginErasure] has to remove their records from
  /// the files.
  private long retainedFrom;

  private long marks;
  private boolean marking;
  private long markDue = NEVER;
  private long now;

  private Journal(
      Disk disk, Segments segments, Bytes diskId, Options options, Listener listener, Scan scan) {
    this.retentionBytes = options.retentionBytes();
    this.disk = disk;
    this.segments = segments;
    this.diskId = diskId;
    this.listener = listener;
    this.nextFrame = scan.nextFrame();
    this.previous = scan.previous();
    this.durable = nextFrame - 1;
    this.marks = scan.marks();
    pending.zeros(Frame.HEAD);
    nextMark().write(disk, diskId);
    segments.prepareNextIfRoom();
  }

  /// Opens the journal of a disk and replays it. New frames follow the last complete one.
  ///
  /// @throws DamageException if durable data are damaged; the message names file and offset
  public static Journal open(
      Disk disk, DiskId id, Options options, Replay replay, Listener listener)
      throws DamageException {
    return open(disk, id, options, replay, _ -> {}, listener);
  }

  /// Opens and replays the journal, and runs a further check before any file is changed. If the
  /// check fails, all files stay as they are.
  public static Journal open(
      Disk disk, DiskId id, Options options, Replay replay, Check check, Listener listener)
      throws DamageException {
    var diskId = id.bytes();
    var segments = new Segments(disk, diskId, options.segmentBytes());
    var scan = new Scan(disk, diskId, segments, replay);
    scan.run(check);
    return new Journal(disk, segments, diskId, options, listener, scan);
  }

  /// Begins an item. The caller writes the content to the returned writer and then calls [#end()].
  public WireWriter begin(int group, int type) {
    pending.varint(group);
    pending.u8(type);
    itemStart = pending.length();
    pending.u32(0);
    return pending;
  }

  /// Ends the item that was started with [#begin].
  ///
  /// @return the number of the frame that will hold it
  public long end() {
    pending.u32At(itemStart, pending.length() - itemStart - 4);
    return nextFrame;
  }

  /// The number of the frame that will hold the next item.
  public long pendingFrame() {
    return nextFrame;
  }

  /// Writes and forces the waiting items before it returns. No flush may be running.
  public void force() {
    require(!flushing, "forcing the journal during a flush");
    writeNow();
    written(durable, true);
  }

  /// Returns the number of the last durable frame. All earlier frames are durable too.
  public long durable() {
    return durable;
  }

  /// The number of bytes that wait for the next flush.
  public int pendingBytes() {
    return pending.length() - Frame.HEAD;
  }

  public boolean isFlushing() {
    return flushing;
  }

  /// Start of the running flush in monotonic nanoseconds, or [Long#MAX_VALUE] if none is running.
  public long flushingSince() {
    return flushing ? flushingSince : NEVER;
  }

  /// Starts a flush of the waiting items, unless one is running already.
  ///
  /// @param now monotonic nanoseconds
  /// @param mayBlock whether this call may wait for the flush
  public void flush(long now, boolean mayBlock) {
    this.now = now;
    if (now >= markDue && !marking) {
      markEnd();
    }
    if (flushing) {
      return;
    }
    if (pendingBytes() > 0) {
      write(mayBlock);
    } else if (now >= proofDue) {
      proofDue = NEVER;
      write(false);
    }
  }

  /// Makes the next [#flush] write an empty frame if no item waits, so that the owner can measure
  /// how fast the disk is.
  public void probe() {
    proofDue = Math.min(proofDue, now);
  }

  /// Returns the time at which [#flush] must be called even if no item is appended.
  public long nextDeadline() {
    return Math.min(flushing ? NEVER : proofDue, marking ? NEVER : markDue);
  }

  /// Writes an end mark in the background.
  private void markEnd() {
    marking = true;
    markDue = NEVER;
    var mark = nextMark();
    disk.inBackground(() -> mark.write(disk, diskId), () -> marking = false);
  }

  private EndMark nextMark() {
    var segment = segments.current();
    return new EndMark(++marks, durable, segment.number, segment.preparedBytes());
  }

  private void write(boolean mayBlock) {
    if ((isSegmentFull() || segments.wantsRoll()) && segments.roll(nextFrame)) {
      checkpoint();
    }
    boolean full = pendingBytes() > 0;
    var segment = segments.current();
    long offset = segment.end();
    long number = nextFrame;
    var frame = seal(segment);
    flushing = true;
    flushingSince = now;
    if (segment.file.append(
        offset, frame.array(), 0, frame.length(), mayBlock, () -> written(number, full))) {
      written(number, full);
    }
  }

  /// Whether the next frame should begin a new segment. A segment grows to at least twice the size
  /// of its checkpoints. Otherwise, if the checkpoints were larger than a segment, each frame would
  /// begin a new segment and write the checkpoints again.
  private boolean isSegmentFull() {
    var segment = segments.current();
    return !segment.hasRoomFor(Frame.space(pendingBytes())) && segment.end() >= 2 * checkpointBytes;
  }

  /// Writes the checkpoints with which the first frame of a segment begins, one for each group
  /// whose items were waiting. The waiting items follow in the same frame. The checkpoints already
  /// include their effect, so replaying them afterwards changes nothing.
  private void checkpoint() {
    var waited = pending;
    pending = underWay;
    pending.clear();
    pending.zeros(Frame.HEAD);
    listener.onNewSegment();
    checkpointBytes = pendingBytes();
    pending.raw(waited.array(), Frame.HEAD, waited.length() - Frame.HEAD);
    underWay = waited;
  }

  /// Builds a frame from the waiting items, to be appended to `segment`.
  private WireWriter seal(Segment segment) {
    var frame = pending;
    pending = underWay;
    underWay = frame;
    pending.clear();
    pending.zeros(Frame.HEAD);
    long offset = segment.end();
    long space = Frame.space(frame.length() - Frame.HEAD);
    previous = Frame.seal(frame, diskId, nextFrame, segment.number, offset, previous);
    frame.zeros((int) (space - frame.length()));
    segment.add(offset, space);
    nextFrame++;
    return frame;
  }

  private void written(long number, boolean full) {
    require(
        number >= durable && number < nextFrame,
        "frame %d is durable after %d, before %d",
        number,
        durable,
        nextFrame);
    flushing = false;
    durable = number;
    proofDue = full ? now + PROOF_DELAY : NEVER;
    markDue = Math.min(markDue, now + MARK_DELAY);
    segments.prepareNext();
    listener.onDurable();
  }

  /// Keeps all records of a group until [#release].
  public void hold(int group) {
    neededFrom.putIfAbsent(group, 0L);
  }

  /// Declares that a group no longer needs its records before `frame`, and deletes the segments
  /// that no group needs.
  public void release(int group, long frame) {
    neededFrom.computeIfPresent(group, (number, before) -> Math.max(before, frame));
    retire();
  }

  /// Stops keeping records for a group, so that it no longer prevents the deletion of any segment.
  public void forget(int group) {
    neededFrom.remove(group);
    retire();
  }

  private void retire() {
    long needed = durable;
    for (long each : neededFrom.values()) {
      needed = Math.min(needed, each);
    }
    segments.retireBefore(needed);
    if (isFrugal) {
      segments.deleteRetired();
    }
  }

  /// The number of the first frame of the current segment.
  public long segmentStart() {
    return segments.current().firstFrame();
  }

  /// The first *recent* frame. Recent records are kept for followers that lag a little, and for a
  /// continuous backup. They are those of the current segment, of the one before it, and of as many
  /// earlier ones as it takes to reach [Options#retentionBytes].
  public long recentStart() {
    var oldest = isFrugal ? segments.current() : segments.oldestRecent(retentionBytes);
    return Math.max(oldest.firstFrame(), retainedFrom);
  }

  /// Begins an *erasure*, which removes all present records from the files. One of the next frames
  /// begins a new segment, and the earlier segments are deleted when the groups have released them.
  public void beginErasure() {
    segments.beginErasure();
  }

  /// Whether the journal has switched to a segment without old records since [#beginErasure].
  public boolean hasCleanSegment() {
    return segments.oldestClean() != null;
  }

  /// Stops retaining the recent records that were written before an erasure switched to a segment
  /// without old content (see [#beginErasure]). The groups then have to [#release] these records.
  public void endRetention() {
    retainedFrom = Objects.requireNonNull(segments.oldestClean()).firstFrame();
  }

  /// Whether all segments from before the erasure are deleted.
  public boolean isErased() {
    return segments.isErased();
  }

  /// Makes the deletion of segments durable. Any thread may call it.
  public void forceDeletions() {
    disk.forceDirectory(Segments.DIRECTORY);
  }

  /// Sets whether the journal is *frugal*. A frugal journal keeps no segment for followers or for
  /// reuse, because its disk needs the space. After a change, the groups have to call [#release]
  /// again.
  public void setFrugal(boolean isFrugalNow) {
    isFrugal = isFrugalNow;
    retire();
  }

  /// Deletes the prepared next segment if the journal is frugal and the disk has no free space at
  /// all. A start of the node also deletes that segment if space is short.
  ///
  /// @return whether it has deleted one
  public boolean giveUpSpare() {
    return isFrugal && segments.giveUpSpare();
  }

  public boolean isFrugal() {
    return isFrugal;
  }

  /// The total size of the segment that holds a frame and of all later segments.
  public long bytesFrom(long frame) {
    return segments.bytesFrom(frame);
  }

  /// An item that was read from the journal.
  public record Item(int group, int type, Bytes content) {}

  /// Locates a frame, so that another thread can read it.
  public Place locate(long frame) {
    var segment = segments.segmentOf(frame);
    return new Place(segment, frame, segment.offsetOf(frame), diskId);
  }

  /// The position of a durable frame. Any thread may read it while the group still needs the frame.
  public static final class Place {
    private final Segment segment;
    private final long frame;
    private final long offset;
    private final Bytes diskId;

    private Place(Segment segment, long frame, long offset, Bytes diskId) {
      this.segment = segment;
      this.frame = frame;
      this.offset = offset;
      this.diskId = diskId;
    }

    /// Reads this frame from its segment file, and returns its items.
    ///
    /// @throws DamageException if the frame is damaged
    public List<Item> read() throws DamageException {
      var found = Frame.read(segment.file, diskId, segment.number, offset);
      if (found == null || found.number() != frame) {
        throw new DamageException(segment.name, offset, "frame %s is incomplete".formatted(frame));
      }
      var items = new ArrayList<Item>();
      try {
        Scan.Items.forEach(
            found, (number, group, type, content) -> items.add(new Item(group, type, content)));
      } catch (MalformedException e) {
        throw new DamageException(segment.name, offset, e.getMessage());
      }
      return items;
    }
  }

  /// Writes and forces the waiting items, and closes the files. An empty frame follows the items,
  /// to prove to the next start that they were durable. No flush may be running.
  public void close() {
    require(!flushing, "closing the journal during a flush");
    if (pendingBytes() > 0) {
      writeNow();
      writeNow();
    } else if (proofDue != NEVER) {
      writeNow();
    }
    if (!marking) {
      nextMark().write(disk, diskId);
    }
    segments.close();
  }

  private void writeNow() {
    var segment = segments.current();
    long offset = segment.end();
    var frame = seal(segment);
    segment.file.write(offset, frame.array(), 0, frame.length());
    segment.file.force();
    durable = nextFrame - 1;
  }
}
