package io.quorate.server.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/// Parses the numbers, sizes and durations of flags, and checks their ranges.
public final class Quantities {
  static final String NANOSECONDS = "ns";

  /// Large numbers as printed by Go and Helm: 1.048576e+06.
  private static final Pattern FROM_GO = Pattern.compile("[-+]?\\d(\\.\\d+)?[eE]\\+\\d{1,2}");

  private static final Pattern BINARY_SIZE =
      Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?)\\s*([KMGTkmgt])[iI][bB]?");
  private static final Pattern SIZE = Pattern.compile("[0-9.]+\\s*[KMGTkmgt][iI]?[bB]?");
  private static final String UNITS = "KMGT";
  private static final String SIZES =
      "; write sizes like 8GiB (8589934592 bytes); 8GB is ambiguous";

  /// Matches a positive duration below 100 ms that is written in nanoseconds.
  private static final Pattern SMALL_NUMBER = Pattern.compile("[1-9]\\d{0,7}" + NANOSECONDS);

  private Quantities() {}

  /// Parses a whole number, and checks its range.
  ///
  /// @param hint the text that is appended to the error message
  static long number(String flag, String text, long least, long most, String hint) {
    var digits = text.strip();
    try {
      long value =
          Long.parseLong(
              FROM_GO.matcher(digits).matches()
                  ? WholeNumber.parse(digits).orElse(digits)
                  : digits);
      if (value >= least && value <= most) {
        return value;
      }
    } catch (NumberFormatException e) {
      // The malformed number is reported by the exception below.
    }
    throw new UsageException(
        "--%s must be a whole number from %s to %s, not \"%s\"%s"
            .formatted(flag, least, most, text, hint));
  }

  static long millis(String flag, String text, long least, long most) {
    Duration time;
    try {
      time = GoDuration.parse(text.strip());
    } catch (IllegalArgumentException e) {
      time = Duration.ZERO;
    }
    var hint = time.isZero() ? "" : "; write milliseconds without a unit: " + time.toMillis();
    return number(flag, text, least, most, hint);
  }

  /// Parses a number of bytes, which may also be written like `8GiB`. `8GB` is refused because
  /// programs disagree about its meaning.
  public static long bytes(String flag, String text, long least, long most) {
    var size = BINARY_SIZE.matcher(text.strip());
    if (!size.matches()) {
      return number(flag, text, least, most, SIZE.matcher(text.strip()).matches() ? SIZES : "");
    }
    int power = 1 + UNITS.indexOf(size.group(2).toUpperCase(Locale.ROOT));
    var bytes = new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(1024).pow(power));
    if (bytes.compareTo(BigDecimal.valueOf(least)) < 0
        || bytes.compareTo(BigDecimal.valueOf(most)) > 0) {
      throw UsageException.mustBe(flag, "from " + inUnits(least) + " to " + inUnits(most), text);
    }
    return bytes.longValue();
  }

  /// Formats a number of bytes in the largest unit that divides it, such as 32MiB.
  private static String inUnits(long bytes) {
    long rest = bytes;
    int power = 0;
    while (power < UNITS.length() && rest != 0 && rest % 1024 == 0) {
      rest /= 1024;
      power++;
    }
    return power == 0 ? String.valueOf(bytes) : "%s%siB".formatted(rest, UNITS.charAt(power - 1));
  }

  /// Parses a duration in Go's notation, and checks it against a minimum.
  ///
  /// @param zero the value to return for a duration of 0
  static Duration duration(String flag, String text, Duration least, Duration zero) {
    requireNoSmallNumber(flag, text);
    try {
      var value = GoDuration.parse(text.strip());
      if (value.isZero()) {
        return zero;
      }
      if (value.compareTo(least) >= 0) {
        return value;
      }
    } catch (IllegalArgumentException e) {
      // The malformed duration is reported by the exception below.
    }
    throw UsageException.mustBe(
        flag,
        "a duration of at least %sms, such as 90s or 1h30m".formatted(least.toMillis()),
        text);
  }

  /// Refuses numbers like 7200, which are probably meant as seconds but would be nanoseconds
  /// (etcd-F2).
  private static void requireNoSmallNumber(String flag, String text) {
    if (SMALL_NUMBER.matcher(text).matches()) {
      var number = text.substring(0, text.length() - NANOSECONDS.length());
      throw new UsageException(
          "--%s is too short: %s would be %s nanoseconds: write %ss for seconds, or %sms for milliseconds"
              .formatted(flag, number, number, number, number));
    }
  }
}
