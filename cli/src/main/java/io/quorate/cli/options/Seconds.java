package io.quorate.cli.options;

import io.quorate.server.config.UsageException;

/// Checks options that take a number of seconds.
public final class Seconds {
  private static final int MAX = 31_536_000;

  private Seconds() {}

  /// Checks that an option's number of seconds is in the allowed range.
  ///
  /// @param option names the option in the error
  /// @throws UsageException unless the value is from `least` to one year
  public static void check(String option, double value, Number least) {
    if (!(value >= least.doubleValue() && value <= MAX)) {
      throw new UsageException(
          "%s must be from %s to %s seconds (one year)".formatted(option, least, MAX));
    }
  }
}
