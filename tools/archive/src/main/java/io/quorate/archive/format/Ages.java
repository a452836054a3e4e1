package io.quorate.archive.format;

import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Measures the age of an archive's log files without trusting the wall clock.
///
/// It adds up the time that each file spans, and leaves out steps of the clock. A file that spans
/// more than twice the usual time counts as 0, because a pause of the backup command cannot be
/// distinguished from a step of the clock. So an age is a lower bound: the time for which the
/// archive was being written.
public final class Ages {
  private final long maxSpanMillis;

  /// For each log file, keyed by its number, the total time that the files before it span, in
  /// milliseconds.
  private final NavigableMap<Long, Long> beginnings = new TreeMap<>();

  private @Nullable FileHead last;

  /// Starts to measure ages from the heads of the existing log files.
  ///
  /// @param fileMillis the age at which a log file is sealed
  /// @param heads the summaries of the log files' first frames, oldest first
  public Ages(long fileMillis, Collection<FileHead> heads) {
    this.maxSpanMillis = 2 * fileMillis;
    heads.forEach(this::add);
  }

  /// Adds the next log file, given by the summary of its first frame.
  public void add(FileHead next) {
    boolean hasMarks = last != null && next.previousLength() != last.length();
    beginnings.put(next.number(), hasMarks ? at(next.time()) : beginningOf(next.number()));
    last = next;
  }

  /// Returns the total time that the archive's log files span, counting the newest file only up to
  /// the given time.
  public long at(long time) {
    if (last == null) {
      return 0;
    }
    long span = time - last.time();
    return beginningOf(last.number()) + (span > 0 && span <= maxSpanMillis ? span : 0);
  }

  /// Returns the total time that the log files before the given one span.
  public long beginningOf(long number) {
    var known = beginnings.floorEntry(number);
    return known == null ? 0 : known.getValue();
  }

  public void forgetBefore(long number) {
    beginnings.headMap(number).clear();
  }
}
