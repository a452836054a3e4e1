package io.quorate.server.config;

import java.time.Duration;
import java.util.Locale;

/// The setting for automatic compaction (etcd-F13).
public sealed interface AutoCompaction {
  /// No retention: new groups keep as much history as fits into their quota, and others keep all.
  record Auto() implements AutoCompaction {}

  /// No automatic compaction.
  record Off() implements AutoCompaction {}

  /// Compacts revisions that are older than a duration.
  ///
  /// @param retention a positive duration
  record Periodic(Duration retention) implements AutoCompaction {}

  /// Keeps only the newest revisions.
  ///
  /// @param retention number of revisions to keep, at least 1
  record Revisions(long retention) implements AutoCompaction {}

  /// Whether the retention of automatic compaction is a duration or a number of revisions.
  enum Mode {
    PERIODIC,
    REVISION;

    public static Mode parse(String text) {
      return switch (text.strip().toLowerCase(Locale.ROOT)) {
        case "periodic" -> PERIODIC;
        case "revision" -> REVISION;
        default ->
            throw UsageException.mustBe("auto-compaction-mode", "periodic or revision", text);
      };
    }
  }

  /// Parses `--auto-compaction-retention` for the given mode.
  ///
  /// @throws UsageException if the retention does not fit the mode
  static AutoCompaction parse(Mode mode, String retention) {
    if (retention.equalsIgnoreCase("auto")) {
      return new Auto();
    }
    return switch (mode) {
      case PERIODIC -> {
        var time = time(retention);
        yield time.isZero() ? new Off() : new Periodic(time);
      }
      case REVISION -> {
        long revisions = revisions(retention);
        yield revisions == 0 ? new Off() : new Revisions(revisions);
      }
    };
  }

  private static Duration time(String text) {
    try {
      // A retention that is a number without a unit means hours.
      var time = GoDuration.parse(text.matches("\\d+") ? text + "h" : text);
      if (!time.isNegative()) {
        return time;
      }
    } catch (IllegalArgumentException e) {
      // The malformed duration is reported by the exception below.
    }
    throw invalid("a duration such as 30m, or a number of hours", text);
  }

  private static long revisions(String text) {
    try {
      long revisions = Long.parseLong(WholeNumber.parse(text).orElse(text));
      if (revisions >= 0) {
        return revisions;
      }
    } catch (NumberFormatException e) {
      // The malformed number is reported by the exception below.
    }
    throw invalid("a number of revisions with --auto-compaction-mode=revision", text);
  }

  private static UsageException invalid(String expected, String text) {
    return UsageException.mustBe("auto-compaction-retention", expected, text);
  }
}
