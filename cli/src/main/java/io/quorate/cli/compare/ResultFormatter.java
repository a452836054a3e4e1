package io.quorate.cli.compare;

import java.util.List;
import java.util.Locale;

/// Formats the numbers, durations and lists in the results of `quorate compare`.
final class ResultFormatter {
  private ResultFormatter() {}

  /// Formats a number with about three significant digits.
  static String number(double value) {
    if (value == Math.rint(value) && Math.abs(value) < 1_000) {
      return String.format(Locale.ROOT, "%.0f", value);
    }
    double size = Math.abs(value);
    var form = size < 1 ? "%.3f" : size < 10 ? "%.2f" : size < 100 ? "%.1f" : "%,.0f";
    return String.format(Locale.ROOT, form, value);
  }

  /// Formats a duration in whole milliseconds, such as `31 ms`.
  static String millis(double milliseconds) {
    return milliseconds < 1 ? "under 1 ms" : number(Math.rint(milliseconds)) + " ms";
  }

  /// Returns a remark to append to a figure that has too few samples, or an empty string if it has
  /// enough.
  static String ifFew(Samples samples) {
    return samples.isEnough() ? "" : " (too few samples: %s)".formatted(samples.count());
  }

  /// Formats milliseconds as seconds, such as `1.08 s`.
  static String seconds(double milliseconds) {
    return String.format(Locale.ROOT, "%.2f s", milliseconds / 1_000);
  }

  /// The median and its confidence interval, which is omitted if it rounds to the median.
  static String spread(Samples samples) {
    var median = number(samples.median());
    var low = number(samples.low());
    var high = number(samples.high());
    return low.equals(median) && high.equals(median)
        ? median
        : "%s (%s–%s)".formatted(median, low, high);
  }

  /// Joins words into a list, such as `a, b and c`.
  static String list(List<?> words) {
    var text = words.stream().map(String::valueOf).toList();
    return text.size() < 2
        ? String.join("", text)
        : String.join(", ", text.subList(0, text.size() - 1)) + " and " + text.getLast();
  }

  /// Formats a list of cluster sizes, such as `3, 5 and 7 nodes`.
  static String nodes(List<Integer> nodes) {
    return list(nodes) + " nodes";
  }
}
