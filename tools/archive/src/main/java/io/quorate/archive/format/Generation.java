package io.quorate.archive.format;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One generation of an archive: a base backup with a snapshot of each group, and the archived log
/// that follows it.
///
/// @param number the number of the base, and of its first log file
/// @param log the [Stretch] that contains that first log file; null if the file is missing or
///   damaged
public record Generation(
    Archive archive, long number, BaseIndex base, long baseBytes, @Nullable Stretch log) {
  /// The earliest time to which this generation can be restored.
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

  /// Returns the [MomentId] of the state that results from replaying this generation's log up to
  /// the given point.
  public MomentId at(LogPoint point) {
    return new MomentId(new ArchiveId(base.cluster(), archive.id().suffix()), number, point, 0, 0);
  }

  /// Whether the log file with the given number can be replayed on this generation's base backup.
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
