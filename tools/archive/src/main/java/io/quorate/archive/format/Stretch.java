package io.quorate.archive.format;

import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// A run of log files of one chain that follow each other with no file missing.
///
/// @param files the log files, by their numbers
/// @param end the point after its last mark
/// @param positions the positions of the groups at its end
/// @param damage why the stretch ends before its chain does; null if it reaches the end of the
///   chain

public record Stretch(
    NavigableMap<Long, File> files,
    LogHead.Origin origin,
    LogPoint end,
    Positions positions,
    @Nullable String damage) {
  /// One log file of a [Stretch].
  ///
  /// @param until the time in the next file's [LogHead], which is the time of this file's last
  ///   [Mark]
  /// @param length the length of the file's valid part, in bytes
  public record File(FileHead head, long until, long length) {
    /// How far the times in a log file of version 0.7.0 may lie outside the range between the times
    /// in its own [LogHead] and in that of the next file. That version sealed a file when the clock
    /// had moved by a minute in either direction.
    private static final long OLD_RANGE_MILLIS = 120_000;

    /// Whether this log file exists only to record a jump of the wall clock. Such a file has no
    /// [Mark]s, but the head of the next file has a different time.
    public boolean isStep() {
      return length == head.length() && until != head.time();
    }

    /// Whether the wall clock stepped while this file was written, as far as the heads of this file
    /// and the next one show.
    public boolean hasStep() {
      return isStep() || until < head.time();
    }

    /// Whether the wall clock may have shown any time between `from` and `to` while this log file
    /// was written.
    public boolean mayOverlap(long from, long to) {
      long margin = head.isOld() ? OLD_RANGE_MILLIS : 0;
      return !isStep()
          && Math.min(head.time(), until) - margin <= to
          && Math.max(head.time(), until) + margin >= from;
    }
  }

  /// The time of the last [Mark] in this stretch.
  public long until() {
    return files.lastEntry().getValue().until;
  }
}
