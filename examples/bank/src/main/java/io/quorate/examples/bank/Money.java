package io.quorate.examples.bank;

import java.math.BigDecimal;

/// Parses and formats amounts of money. They are kept in cents, so that they are exact.
final class Money {
  private Money() {}

  /// Reads an amount such as `12.50`, `12,50` or `12`.
  static long parse(String text) {
    if (text.matches("[0-9]{16,}([.,][0-9]{1,2})?")) {
      throw new BankException("an amount has at most 15 digits before the point");
    } else if (!text.matches("[0-9]{1,15}([.,][0-9]{1,2})?")) {
      throw new BankException("an amount looks like 12.50, not " + text);
    }
    return new BigDecimal(text.replace(',', '.')).movePointRight(2).longValueExact();
  }

  static String format(long cents) {
    return BigDecimal.valueOf(cents, 2).toPlainString();
  }
}
