package io.quorate.archive.write;

import io.quorate.archive.format.Archive;
import org.jspecify.annotations.Nullable;

/// The state of a running command, for its metrics and its upload. Times are milliseconds since
/// 1970, and 0 if there is none.
///
/// @param markTime all groups can be restored as they were at this time
/// @param baseTime the time of the newest base
/// @param bytes the size of the archive
/// @param unverifiedMillis the age of the last moment that a verification has passed, or else of
///   the archive
/// @param end null until this command has written a moment that can be restored

public record Status(
    long markTime,
    long baseTime,
    long bytes,
    long gaps,
    long failures,
    long clockSteps,
    long unverifiedMillis,
    boolean hasFailedVerification,
    @Nullable End end) {
  static final Status NONE = new Status(0, 0, 0, 0, 0, 0, 0, false, null);

  /// @param earlier the failures before the archive was opened
  Status withFailures(long earlier) {
    return new Status(
        markTime,
        baseTime,
        bytes,
        gaps,
        failures + earlier,
        clockSteps,
        unverifiedMillis,
        hasFailedVerification,
        end);
  }

  /// The newest moment that can be restored.
  ///
  /// @param file the log file in which it ends
  /// @param length the size of that file up to the moment
  /// @param firstBase this base and each later one leads to the moment without known damage
  /// @param elapsed the reading of [Loop#elapsed] up to which the moment has all writes
  public record End(Archive archive, long file, long length, long firstBase, long elapsed) {}
}
