package io.quorate.archive.write;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.Ages;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileHead;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Frames;
import io.quorate.archive.format.LogHead;
import io.quorate.archive.format.Mark;
import io.quorate.archive.format.Positions;
import io.quorate.base.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Appends restore points (marks) to the log files. It never changes a byte that it has written.
/// After a failure, it continues with a new file, whose head says where the previous one ends.
final class LogWriter {
  private final Archive archive;
  private final ArchiveFiles files;
  private final Ages ages;

  /// The durable length of each log file in the current series of consecutive files, by file
  /// number.
  private final NavigableMap<Long, Long> lengths = new TreeMap<>();

  /// The number of the newest file; 0 if there is none.
  private long number;

  /// The time that is recorded in the first frame of the newest log file.
  private long begunAt;

  private long markedAt;

  /// The sum of the jumps of the wall clock, in milliseconds, that no log file records yet.
  private long step;

  /// The newest log file while restore points may be appended to it, and otherwise null.
  private ArchiveFiles.@Nullable Output file;

  /// The number of the first file in the current chain (a series of log files without a gap); 0 if
  /// the next file begins a new chain.
  private long chain;

  LogWriter(Catalog catalog, ArchiveFiles files, Ages ages) throws IOException {
    this.archive = catalog.archive();
    this.files = files;
    this.ages = ages;
    this.number = catalog.lastNumber();
    var open = catalog.open();
    if (open != null) {
      // A command that was killed may have left its last restore point only in the page cache, so
      // the file is forced to disk.
      files.force(archive.name(FileKind.LOG, number));
      open.files().forEach((each, known) -> lengths.put(each, known.length()));
      chain = open.files().lastEntry().getValue().head().chain();
      markedAt = open.until();
    }
  }

  long number() {
    return number;
  }

  /// The length of the durable part of the newest log file.
  long length() {
    return lengths.getOrDefault(number, 0L);
  }

  Map<Long, Long> lengthsFrom(long first) {
    return lengths.tailMap(first);
  }

  void forgetBefore(long first) {
    lengths.headMap(first).clear();
    ages.forgetBefore(first);
  }

  /// The time of the last restore point on the scale of [Ages], which leaves out jumps of the wall
  /// clock.
  long ageMark() {
    return ages.at(markedAt);
  }

  boolean hasChain() {
    return chain != 0;
  }

  /// Ends the current chain (a series of log files without a gap), so that the next file begins a
  /// new one.
  void endChain() {
    chain = 0;
  }

  void onClockStep(long millis) {
    step += millis;
  }

  /// Returns the time for the next restore point. Unless the wall clock jumps, that time is later
  /// than the time of the previous restore point, so no two of them share a time.
  long timeOfNextMark(long now) {
    return hasChain() ? Math.max(now, markedAt + step + 1) : now;
  }

  /// Whether the next restore point must go into a new log file.
  boolean isDue(Archiver.Limits limits) {
    return file == null
        || step != 0
        || length() >= limits.fileBytes()
        || markedAt - begunAt >= limits.fileMillis();
  }

  /// Seals the present file, and begins the next one. If the clock has stepped, it first writes [a
  /// file without marks][io.quorate.archive.format.Stretch.File#isStep], which records the step.
  void roll(LogHead.Origin origin, long newestBase, long now, Positions positions)
      throws IOException {
    if (step != 0 && hasChain()) {
      begin(origin, newestBase, markedAt, positions);
    }
    begin(origin, newestBase, hasChain() ? markedAt + step : now, positions);
    step = 0;
  }

  private void begin(LogHead.Origin origin, long newestBase, long time, Positions positions)
      throws IOException {
    seal();
    long next = number + 1;
    var head =
        new LogHead(origin, next, hasChain() ? chain : next, length(), newestBase, time, positions);
    file = files.create(archive.name(FileKind.LOG, next));
    long length = write(LogHead.CODEC.encode(head));
    lengths.put(next, length);
    ages.add(FileHead.of(head, length));
    number = next;
    chain = head.chain();
    begunAt = time;
    markedAt = time;
  }

  /// Appends a restore point to the log, and forces it to disk.
  void append(Mark mark) throws IOException {
    lengths.put(number, length() + write(Mark.CODEC.encode(mark)));
    markedAt = mark.time();
  }

  /// Appends one frame to the newest log file, and forces it to disk.
  ///
  /// @return the length of the frame
  private int write(Bytes content) throws IOException {
    var frame = Frames.encode(content, archive.compression());
    var output = requireNonNull(file);
    try {
      output.append(frame);
      output.force();
      return frame.length();
    } catch (IOException e) {
      seal();
      throw e;
    }
  }

  void seal() throws IOException {
    var sealed = file;
    file = null;
    if (sealed != null) {
      sealed.close();
    }
  }
}
