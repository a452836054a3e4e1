package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.server.config.UsageException;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses times and durations as people type them.
final class TypedTime {
  static final String FORMS =
      "such as 2027-03-01T14:05:30Z, \"2027-03-01 14:05\", 14:05, or 10m for ten minutes ago";

  private static final Duration MAX_DURATION = Duration.ofDays(36_500);
  private static final Pattern AMOUNT = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?) ?([a-z]+),? ?");
  private static final Map<String, Duration> UNITS =
      Map.of(
          "ms", Duration.ofMillis(1),
          "s|secs?|seconds?", Duration.ofSeconds(1),
          "m|mins?|minutes?", Duration.ofMinutes(1),
          "h|hrs?|hours?", Duration.ofHours(1),
          "d|days?", Duration.ofDays(1),
          "w|weeks?", Duration.ofDays(7));
  private static final Pattern UNIX_TIME = Pattern.compile("@(\\d{1,11})(\\.\\d{1,9})?");
  private static final Pattern CALENDAR =
      Pattern.compile(
          "(?<date>\\d{4}-\\d\\d-\\d\\d)?(?:(?:^|[Tt"
              + " _])(?<time>\\d?\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?))?"
              + " ?(?:(?<zone>[A-Za-z+-]\\S*)(?:(?<=\\d) [A-Z]{3,5})?)?");

  private TypedTime() {}

  /// Parses a duration such as `90m`, which must be at least `least`.
  ///
  /// @param flag the name of the option, for the error message
  static Duration duration(String flag, String text, Duration least) {
    return durationOf(normalized(text))
        .filter(duration -> duration.compareTo(least) >= 0)
        .orElseThrow(() ->
            UsageException.mustBe(
                flag,
                "a duration with a unit, such as 90m, 36h or 30d%s"
                    .formatted(
                        least.isZero() ? "" : ", of at least %ss".formatted(least.toSeconds())),
                text));
  }

  private static String normalized(String text) {
    return text.replaceAll("[\\s\\p{Z}]+", " ").strip();
  }

  private static Optional<Duration> durationOf(String text) {
    var amount = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
    double millis = 0;
    int at = 0;
    // An upper-case M is refused, because 1M might be meant as a month.
    while (!text.matches(".*\\dM(?![a-zA-Z]).*")
        && at < text.length()
        && amount.region(at, text.length()).lookingAt()) {
      var name = amount.group(2);
      var unit = UNITS.entrySet().stream().filter(each -> name.matches(each.getKey())).findFirst();
      if (unit.isEmpty()) {
        return Optional.empty();
      }
      millis += Double.parseDouble(amount.group(1)) * unit.get().getValue().toMillis();
      at = amount.end();
    }
    boolean isValid = at > 0 && at == text.length() && millis <= MAX_DURATION.toMillis();
    return isValid ? Optional.of(Duration.ofMillis(Math.round(millis))) : Optional.empty();
  }

  /// Parses a point in time, which may be absolute, or relative such as `10m ago`.
  ///
  /// @param clock supplies the current time, and the time zone for a text that names none
  /// @param notes receives a line that says how the text was understood, unless the text names its
  ///   time zone
  /// @return milliseconds since 1970
  static long moment(String flag, String typed, Clock clock, Consumer<String> notes) {
    var text = normalized(typed);
    var ago = durationOf(text.replaceFirst("(?i)^-| ?ago$", ""));
    var unix = UNIX_TIME.matcher(text);
    var calendar = CALENDAR.matcher(text);
    try {
      if (ago.isPresent()) {
        long time = clock.millis() - ago.get().toMillis();
        notes.accept("--%s %s means %s.".formatted(flag, text, Archive.time(time)));
        return time;
      } else if (unix.matches()) {
        return new BigDecimal(text.substring(1)).movePointRight(3).longValue();
      } else if (calendar.matches()
          && (calendar.group("date") != null || calendar.group("time") != null)) {
        var time = inZone(calendar, clock);
        long millis = time.toInstant().toEpochMilli();
        if (calendar.group("zone") == null || calendar.group("date") == null) {
          notes.accept(
              "--%s %s is taken in the zone %s (offset %s), so it means %s."
                  .formatted(
                      flag,
                      text,
                      time.getZone(),
                      time.getOffset().getId().replace("Z", "+00:00"),
                      Archive.time(millis)));
        }
        return millis;
      }
    } catch (DateTimeException e) {
      // An invalid date or time is reported by the usage error below.
    }
    throw UsageException.mustBe(flag, "a time, " + FORMS, typed);
  }

  /// Resolves a time in its zone. A time without a date means its latest occurrence in the past.
  private static ZonedDateTime inZone(Matcher parts, Clock clock) {
    var zoneName = parts.group("zone");
    var zone =
        zoneName == null
            ? clock.getZone()
            : zoneName.matches("(?i)z|utc|gmt") ? ZoneOffset.UTC : ZoneId.of(zoneName);
    var typed = parts.group("time");
    var time =
        typed == null
            ? LocalTime.MIDNIGHT
            : LocalTime.parse(typed.replace(',', '.').replaceFirst("^\\d:", "0$0"));
    if (parts.group("date") != null) {
      return LocalDate.parse(parts.group("date")).atTime(time).atZone(zone);
    }
    var now = clock.instant().atZone(zone);
    var today = now.toLocalDate().atTime(time).atZone(zone);
    return today.isAfter(now) ? now.toLocalDate().minusDays(1).atTime(time).atZone(zone) : today;
  }
}
