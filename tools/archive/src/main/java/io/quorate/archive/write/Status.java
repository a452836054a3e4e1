package io.quorate.archive.write;

import io.quorate.archive.format.Archive;
import org.jspecify.annotations.Nullable;

/// The state of a running `quorate backup run`, for its metrics and its upload. Times are
/// milliseconds since 1970, and 0 if there is none.
///
/// @param markTime the newest time to which all groups can be restored
/// @param baseTime the time of the newest base
/// @param bytes the size of the archive
/// @param gapAt a reading of [Loop#elapsed] for the newest gap, damage or loss of the archive, also
///   if an earlier run has found it; [#NO_GAP] if there is none
/// @param unverifiedMillis how much of the archive is unverified: the time from the point that the
///   last successful verification reached to the newest mark. If no verification has succeeded, the
///   time counts from the beginning of the archive
/// @param end the newest moment that can be restored; null until this command has written one

public record Status(
    long markTime,
    long baseTime,
    long bytes,
    long gaps,
    long gapAt,
    long failures,
    long clockSteps,
    long unverifiedMillis,
    boolean hasFailedVerification,
    @Nullable End end) {
  public static final long NO_GAP = Long.MIN_VALUE;

  static final Status NONE = new Status(0, 0, 0, 0, NO_GAP, 0, 0, 0, false, null);

  /// Returns this status together with the failures and the gap from before the archive was opened.
  Status withEarlier(long earlierFailures, long earlierGapAt) {
    return new Status(
        markTime,
        baseTime,
        bytes,
        gaps,
        Math.max(gapAt, earlierGapAt),
        failures + earlierFailures,
        clockSteps,
        unverifiedMillis,
        hasFailedVerification,
        end);
  }

  /// The newest moment that can be restored.
  ///
  /// @param file the number of the log file that holds the moment's mark
  /// @param length the size of that file up to the moment
  /// @param firstBase the number of the oldest base from which the moment can be restored without
  ///   known damage. Each later base works too
  /// @param elapsed a reading of [Loop#elapsed]. The moment contains all writes up to that time
  public record End(Archive archive, long file, long length, long firstBase, long elapsed) {}
}
