package io.quorate.archive.format;

import java.io.Closeable;
import java.io.IOException;
import java.util.Iterator;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Reads the restore points ([Mark]s) of a range of log files in order.
public final class MarkReader implements Closeable {
  private final Archive archive;
  private final Iterator<Stretch.File> files;
  private final LogPoint until;
  private @Nullable Frames frames;
  private LogPoint point;
  private Positions positions = new Positions(0);
  private long time;

  /// The total size of the log files that were read before the current one.
  private long earlierBytes;

  /// Creates a reader that starts at the beginning of the file `first`, and stops at the point
  /// `until` or at the end of the files.
  public MarkReader(
      Archive archive, NavigableMap<Long, Stretch.File> stretch, long first, LogPoint until) {
    var wanted = stretch.subMap(first, true, Math.max(first, until.file()), true);
    this.archive = archive;
    this.files = wanted.values().iterator();
    this.until = until;
    this.point = new LogPoint(first, 0);
    archive
        .files()
        .willRead(wanted.keySet().stream().map(each -> archive.name(FileKind.LOG, each)).toList());
  }

  /// Reads the next [Mark], or returns null at the end.
  public @Nullable Mark next() throws IOException, DamagedFileException {
    while (frames == null || !frames.hasNext()) {
      if (!files.hasNext()) {
        return null;
      }
      earlierBytes = position();
      close();
      var file = files.next();
      frames =
          new Frames(archive, archive.name(FileKind.LOG, file.head().number()), 0, file.length());
      positions = frames.next(LogHead.CODEC).positions();
      point = new LogPoint(file.head().number(), 0);
      time = file.head().time();
    }
    if (!point.isBefore(until)) {
      return null;
    }
    var mark = frames.next(Mark.CODEC);
    positions.addChecked(mark, file(), point.marks() + 1);
    point = new LogPoint(point.file(), point.marks() + 1);
    time = mark.time();
    return mark;
  }

  /// The point in the log just after the last [Mark] that was read.
  public LogPoint point() {
    return point;
  }

  /// The log positions of the groups after the last [Mark] that was read.
  public Positions positions() {
    return positions;
  }

  /// The time of the reader's current [#point].
  public long time() {
    return time;
  }

  /// The name of the log file that contains the reader's current [#point].
  public String file() {
    return archive.name(FileKind.LOG, point.file());
  }

  /// The number of bytes that this reader has read from all log files so far.
  public long position() {
    return earlierBytes + (frames == null ? 0 : frames.position());
  }

  @Override
  public void close() throws IOException {
    if (frames != null) {
      frames.close();
    }
  }
}
