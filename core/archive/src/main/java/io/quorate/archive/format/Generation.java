package io.quorate.archive.format;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A base, and the log that follows it.
///
/// @param number the number of the base, and of its first log file
/// @param log the stretch with that log file; null if the file is missing or damaged
public record Generation(long number, BaseIndex base, long baseBytes, @Nullable Stretch log) {
  /// The first moment that can be restored from it.
  public long from() {
    return base.time();
  }

  /// The last such moment. It includes the log of later generations in the same stretch.
  public long until() {
    return log == null ? from() : Math.max(from(), log.until());
  }

  /// Its log files, including those of later generations in the same stretch.
  public NavigableMap<Long, Stretch.File> files() {
    return log == null ? new TreeMap<>() : log.files().tailMap(number, true);
  }

  public String baseName() {
    return FileKind.BASE.name(number);
  }
}
