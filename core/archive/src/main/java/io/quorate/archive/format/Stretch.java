package io.quorate.archive.format;

import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Log files of one chain that follow each other without a missing one.
///
/// @param files by their numbers
/// @param until the time of its last mark
/// @param positions those at its end
/// @param damage why the stretch ends before its chain; null if it does not
public record Stretch(
    NavigableMap<Long, File> files,
    LogHead lastHead,
    long until,
    Positions positions,
    @Nullable String damage) {
  /// @param time see [LogHead#time]
  /// @param length its valid bytes
  public record File(long time, long length) {}
}
