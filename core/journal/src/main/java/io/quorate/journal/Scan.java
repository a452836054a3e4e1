package io.quorate.journal;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the journal at a start, frame by frame, and determines where it ends.
///
/// An incomplete frame, or one that does not follow its predecessor, is *damage* if a later
/// complete frame proves that it was durable. Otherwise it is a *torn tail*: it was never
/// acknowledged and is removed. (The distinction follows "Protocol-Aware Recovery for
/// Consensus-Based Storage", FAST 2018.)
final class Scan {
  private final Disk disk;
  private final Bytes diskId;
  private final Segments segments;
  private final Journal.Replay replay;

  /// Files that do not belong to the journal: obsolete or unfinished.
  private final List<String> remains = new ArrayList<>();

  private long nextFrame = 1;
  private int previous;
  private long marks;

  Scan(Disk disk, Bytes diskId, Segments segments, Journal.Replay replay) {
    this.disk = disk;
    this.diskId = diskId;
    this.segments = segments;
    this.replay = replay;
  }

  long nextFrame() {
    return nextFrame;
  }

  /// Returns the checksum of the last frame that the scan has read.
  int previous() {
    return previous;
  }

  /// Number of the newest [EndMark]; 0 if there is none.
  long marks() {
    return marks;
  }

  void run(Journal.Check check) throws DamageException {
    var files = openAll();
    Segment segment = null;
    for (int i = 0; i < files.size(); i++) {
      var file = files.get(i);
      if (segment != null && !continues(file)) {
        // The next file does not continue the previous segment, so the journal ends before that
        // file, unless the checks below find damage.
        break;
      }
      segment = new Segment(file.number(), file.file(), firstFrameOf(file));
      segments.found(segment);
      readFrames(segment);
    }
    if (segment == null) {
      throw new DamageException(
          Segments.DIRECTORY, 0, "the journal is missing, although the directory has an identity");
    }
    var rest = files.subList(segments.count(), files.size());
    checkDamage(segment, rest);
    checkEndMark(segment);
    long first = files.getFirst().number();
    check.run(first > 1 ? Segment.name(first - 1) : null);
    cut(segment, rest);
    deleteRemains();
    forceTail();
  }

  /// Deletes the obsolete and unfinished files. This runs after all checks, so that a damaged
  /// directory stays unchanged for an investigation. The deletion must be durable: otherwise a
  /// crash could bring back an unfinished file, which would later replace a finished one.
  private void deleteRemains() {
    remains.forEach(disk::delete);
  }

  /// Makes the end of the journal durable after a start. Data that can be read are not necessarily
  /// durable: if the previous process was killed or an fsync failed, the page cache may hold pages
  /// that are never written. So the end of the journal is written again and forced. The last frame
  /// is enough, because each frame is written only when the one before it is durable.
  private void forceTail() {
    disk.forceDirectory("");
    disk.forceDirectory(Segments.DIRECTORY);
    var segment = segments.withLastFrame();
    if (segment == null) {
      return;
    }
    long offset = segment.offsetOf(segment.lastFrame());
    var frame = new byte[(int) (segment.end() - offset)];
    int length = segment.file.read(offset, frame, 0, frame.length);
    segment.file.write(offset, frame, 0, length);
    segment.file.force();
  }

  private record Found(long number, Disk.File file) {}

  /// Opens the newest segments whose numbers have no gap. Segments before a gap were about to be
  /// deleted.
  private List<Found> openAll() throws DamageException {
    var numbers = new ArrayList<Long>();
    for (var name : disk.list(Segments.DIRECTORY)) {
      var path = Segments.DIRECTORY + "/" + name;
      if (name.matches("[0-9a-f]{16}")) {
        numbers.add(Long.parseUnsignedLong(name, 16));
      } else {
        remains.add(path);
      }
    }
    int first = numbers.size() - 1;
    while (first > 0 && numbers.get(first - 1) == numbers.get(first) - 1) {
      first--;
    }
    for (int i = 0; i < first; i++) {
      remains.add(Segment.name(numbers.get(i)));
    }
    var files = new ArrayList<Found>();
    for (int i = Math.max(first, 0); i < numbers.size(); i++) {
      long number = numbers.get(i);
      var file = disk.open(Segment.name(number));
      if (!Segment.hasHead(file, number, diskId)) {
        int format = Segment.format(file);
        if (format != 0 && format != Segment.FORMAT) {
          throw new FormatException(Segment.name(number), format, Segment.FORMAT);
        }
        throw new DamageException(
            Segment.name(number), 0, "its header does not belong to this journal");
      }
      files.add(new Found(number, file));
    }
    return files;
  }

  private long firstFrameOf(Found file) throws DamageException {
    if (segments.count() > 0) {
      return nextFrame;
    }
    var frame = Frame.read(file.file(), diskId, file.number(), Frame.SECTOR);
    if (frame != null) {
      nextFrame = frame.number();
      previous = frame.previous();
    } else if (file.number() > 1) {
      // The segments before this one were deleted, which happens only once a frame of a later
      // segment is durable. So an incomplete first frame is damage, not a torn tail.
      throw new DamageException(
          Segment.name(file.number()),
          Frame.SECTOR,
          "its first frame is incomplete, although it was durable when the earlier segments were"
              + " deleted");
    }
    return nextFrame;
  }

  private boolean continues(Found file) {
    return follows(Frame.read(file.file(), diskId, file.number(), Frame.SECTOR));
  }

  private boolean follows(@Nullable Frame frame) {
    return frame != null && frame.number() == nextFrame && frame.previous() == previous;
  }

  private void readFrames(Segment segment) {
    while (true) {
      var frame = Frame.read(segment.file, diskId, segment.number, segment.end());
      if (frame == null || !follows(frame)) {
        return;
      }
      deliver(frame, segment);
      segment.add(frame.offset(), Frame.space(frame.body().length()));
      nextFrame++;
      previous = frame.checksum();
    }
  }

  private void deliver(Frame frame, Segment segment) {
    try {
      Items.forEach(frame, replay);
    } catch (MalformedException e) {
      throw new DiskException(
          ("%s has content at offset %s that this version cannot read: %s; run the version that"
                  + " wrote it, or a newer one")
              .formatted(segment.name, frame.offset(), e.getMessage()));
    }
  }

  /// Searches beyond the last readable frame for a frame that proves that the journal was longer.
  private void checkDamage(Segment last, List<Found> rest) throws DamageException {
    checkDamage(last, last.file, last.number, last.end());
    for (var file : rest) {
      checkDamage(last, file.file(), file.number(), Frame.SECTOR);
    }
  }

  /// Detects frames that are missing at the very end of the journal. Only the [EndMark], which
  /// records the journal's length in a separate file, can prove that they existed.
  private void checkEndMark(Segment last) throws DamageException {
    var mark = EndMark.read(disk, diskId);
    if (mark == null) {
      return;
    }
    marks = mark.number();
    if (mark.frame() >= nextFrame) {
      throw new DamageException(
          last.name,
          last.end(),
          "the journal ends with frame %s, and %s says that frame %s was durable"
              .formatted(nextFrame - 1, EndMark.FILE, mark.frame()));
    }
    for (var segment : segments.all()) {
      if (segment.number == mark.segment() && segment.file.length() < mark.length()) {
        throw new DamageException(
            segment.name,
            segment.file.length(),
            "the file ends there, and %s says that it had %s bytes"
                .formatted(EndMark.FILE, mark.length()));
      }
    }
  }

  private void checkDamage(Segment last, Disk.File file, long number, long from)
      throws DamageException {
    long length = file.length();
    for (long offset = from; offset + Frame.HEAD <= length; offset += Frame.SECTOR) {
      var frame = Frame.read(file, diskId, number, offset);
      if (frame != null && frame.proven() > nextFrame) {
        throw new DamageException(
            last.name,
            last.end(),
            "frame %s is incomplete, although frame %s in %s proves that it was durable"
                .formatted(nextFrame, frame.number(), Segment.name(number)));
      }
    }
  }

  /// Removes the torn tail by writing zeros to the end of the file. Keeps the prepared next segment
  /// and removes all others.
  private void cut(Segment last, List<Found> rest) {
    long length = last.file.length();
    var block = new byte[1 << 20];
    var zeros = new byte[block.length];
    boolean changed = false;
    for (long at = last.end(); at < length; at += block.length) {
      int count = last.file.read(at, block, 0, (int) Math.min(block.length, length - at));
      if (!Arrays.equals(block, 0, count, zeros, 0, count)) {
        last.file.write(at, zeros, 0, count);
        changed = true;
      }
    }
    if (changed) {
      last.file.force();
    }
    for (int i = 0; i < rest.size(); i++) {
      rest.get(i).file().close();
      if (i == 0) {
        segments.foundPrepared();
      } else {
        remains.add(Segment.name(rest.get(i).number()));
      }
    }
  }

  /// The parser of the items in a frame's body.
  static final class Items {
    private Items() {}

    static void forEach(Frame frame, Journal.Replay replay) throws MalformedException {
      var in = new WireReader(frame.body());
      while (in.remaining() > 0) {
        int group = (int) in.count();
        int type = in.u8();
        // The item is detached from the frame's array. Memory limits count an entry by its own
        // size, so an entry must not keep the whole frame in memory.
        replay.item(frame.number(), group, type, in.raw(in.u32()).detach());
      }
    }
  }
}
