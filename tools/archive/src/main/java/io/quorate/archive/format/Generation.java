package io.quorate.archive.format;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A base, and the log that follows it.
///
/// @param number the number of the base, and of its first log file
/// @param log the [Stretch] that contains that first log file; null if the file is missing or
///   damaged
public record Generation(
    Archive archive, long number, BaseIndex base, long baseBytes, @Nullable Stretch log) {
  /// The time of the first moment that can be restored from this generation.
  public long from() {
    return base.time();
  }

  /// The time of the last moment that can be restored from this generation's base. That includes
  /// the log files of later generations in the same [Stretch].
  public long until() {
    if (log == null) {
      return from();
    }
    boolean hasStep = files().values().stream().anyMatch(Stretch.File::hasStep);
    return hasStep ? log.until() : Math.max(from(), log.until());
  }

  public MomentId first() {
    return at(new LogPoint(number, 0));
  }

  public MomentId last() {
    return log == null ? first() : at(log.end());
  }

  /// Returns the id of the moment at a point of this generation's log.
  public MomentId at(LogPoint point) {
    return new MomentId(new ArchiveId(base.cluster(), archive.id().suffix()), number, point, 0, 0);
  }

  /// Whether a log file of that number can be replayed on this base.
  public boolean reaches(long file) {
    return file >= number && file <= last().point().file();
  }

  /// Returns the log files of this generation, including those of later generations in the same
  /// [Stretch].
  public NavigableMap<Long, Stretch.File> files() {
    return log == null ? new TreeMap<>() : log.files().tailMap(number, true);
  }

  public String baseName() {
    return archive.name(FileKind.BASE, number);
  }
}
