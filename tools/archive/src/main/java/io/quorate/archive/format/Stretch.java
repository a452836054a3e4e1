package io.quorate.archive.format;

import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Log files of one chain that follow each other without a missing one.
///
/// @param files by their numbers
/// @param end the point after its last mark
/// @param positions the positions of the groups at its end
/// @param damage why the stretch ends before its chain; null if it does not

public record Stretch(
    NavigableMap<Long, File> files,
    LogHead.Origin origin,
    LogPoint end,
    Positions positions,
    @Nullable String damage) {
  /// @param until the time in the next head, which is that of the file's last mark
  /// @param length its valid bytes
  public record File(FileHead head, long until, long length) {
    /// Version 0.7.0 sealed a file when the clock had moved by a minute in either direction. So the
    /// times in a file of that version may lie up to this far outside the range that the heads
    /// show.
    private static final long OLD_RANGE_MILLIS = 120_000;

    /// Whether the file records a step of the clock: it has no marks, but the next head has another
    /// time.
    public boolean isStep() {
      return length == head.length() && until != head.time();
    }

    /// Whether the clock has stepped, as far as the heads tell.
    public boolean hasStep() {
      return isStep() || until < head.time();
    }

    /// Whether the clock may have shown a time of this range while the file was written.
    public boolean mayOverlap(long from, long to) {
      long margin = head.isOld() ? OLD_RANGE_MILLIS : 0;
      return !isStep()
          && Math.min(head.time(), until) - margin <= to
          && Math.max(head.time(), until) + margin >= from;
    }
  }

  /// The time of its last mark.
  public long until() {
    return files.lastEntry().getValue().until;
  }
}
