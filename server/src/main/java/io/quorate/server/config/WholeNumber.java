package io.quorate.server.config;

import java.math.BigDecimal;
import java.util.Optional;

/// Parses whole numbers in the notations of YAML and of the programs that write YAML.
final class WholeNumber {
  /// The limit for the digits of a number, which is more than any setting needs.
  private static final int MOST_DIGITS = 40;

  private WholeNumber() {}

  /// Returns the number in plain decimal digits, or nothing if the text is not a whole number.
  static Optional<String> parse(String text) {
    try {
      if (text.startsWith("0x") || text.startsWith("0o")) {
        return Optional.of(
            String.valueOf(Long.parseLong(text.substring(2), text.startsWith("0x") ? 16 : 8)));
      }
      var number = new BigDecimal(text);
      boolean isLong = number.precision() > MOST_DIGITS || Math.abs(number.scale()) > MOST_DIGITS;
      return isLong ? Optional.empty() : Optional.of(number.toBigIntegerExact().toString());
    } catch (ArithmeticException | NumberFormatException e) {
      return Optional.empty();
    }
  }
}
