package io.quorate.cli.admin.groups;

import io.quorate.server.config.GoDuration;
import io.quorate.server.config.UsageException;
import java.time.Duration;
import java.util.Locale;

/// Parses the options that take whole milliseconds, such as `500ms`, `0.5s`, `500` or `off`.
final class MillisOption {
  private MillisOption() {}

  /// Parses the value of an option as a duration in whole milliseconds.
  ///
  /// @param noun what the option sets, for the error message
  /// @throws UsageException if the value is not valid
  static Duration parse(String option, String text, String noun, Duration most) {
    var typed = text.strip().toLowerCase(Locale.ROOT).replaceFirst("\\s+(?=m?s$)", "");
    try {
      var time =
          typed.equals("off")
              ? Duration.ZERO
              : GoDuration.parse(typed.matches("[0-9]+") ? typed + "ms" : typed);
      if (!time.isNegative() && time.compareTo(most) <= 0 && time.toNanos() % 1_000_000 == 0) {
        return time;
      }
    } catch (IllegalArgumentException e) {
      // The usage error below also covers text that is no duration.
    }
    throw UsageException.mustBe(
        option,
        "%s in whole milliseconds from 1ms to %sms, or 0 for off".formatted(noun, most.toMillis()),
        text);
  }
}
