package io.quorate.server.config;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Parses durations in Go's notation, as etcd's flags use it: `300ms`, `1.5h`, `2h45m` (etcd-F13).
public final class GoDuration {
  private static final Map<String, Long> NANOS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "\u00b5s", 1_000L, // microseconds, written with the micro sign
          "\u03bcs", 1_000L, // microseconds, written with the Greek letter mu
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L);

  private static final Pattern PART = Pattern.compile("(?=\\.?\\d)(\\d*)\\.?(\\d*)([^\\d.]*)");

  private GoDuration() {}

  /// Parses a duration in Go's notation.
  ///
  /// @throws IllegalArgumentException if the text is not valid, with the same message as in Go
  public static Duration parse(String text) {
    var unsigned = text.replaceFirst("^[-+]", "");
    if (unsigned.equals("0")) {
      return Duration.ZERO;
    }
    var part = PART.matcher(unsigned);
    long nanos = 0;
    int at = 0;
    do {
      if (!part.region(at, unsigned.length()).lookingAt()) {
        throw invalid("invalid duration \"%s\"", text);
      }
      long unit = unit(part.group(3), text);
      try {
        long whole = Math.multiplyExact(Long.parseLong("0" + part.group(1)), unit);
        nanos = Math.addExact(nanos, Math.addExact(whole, fraction(part.group(2), unit)));
      } catch (ArithmeticException | NumberFormatException e) {
        // The duration is too large for a `long` of nanoseconds.
        throw invalid("invalid duration \"%s\"", text);
      }
      at = part.end();
    } while (at < unsigned.length());
    return Duration.ofNanos(text.startsWith("-") ? -nanos : nanos);
  }

  /// Multiplies a unit by a fraction, and rounds down. BigDecimal would add 15 ms to each start.
  private static long fraction(String digits, long unit) {
    long result = 0;
    for (int i = digits.length() - 1; i >= 0; i--) {
      result = (result + (digits.charAt(i) - '0') * unit) / 10;
    }
    return result;
  }

  private static long unit(String unit, String text) {
    if (unit.isEmpty()) {
      throw invalid("missing unit in duration \"%s\"", text);
    }
    var nanos = NANOS.get(unit);
    if (nanos == null) {
      throw invalid("unknown unit \"%s\" in duration \"%s\"", unit, text);
    }
    return nanos;
  }

  private static IllegalArgumentException invalid(String sentence, Object... values) {
    return new IllegalArgumentException("time: " + String.format(Locale.ROOT, sentence, values));
  }
}
