package io.quorate.examples.bank;

/// A line of an account's statement.
///
/// @param payment the account that paid, and its reference
/// @param partner the other account
/// @param cents what was added; negative if it was taken away
/// @param number its position in the statement, from 1. Revisions cannot give that order, because a
///   moved key gets a new one
public record Entry(String payment, Account partner, long cents, long number) {
  String encode() {
    return number + " " + cents + " " + partner;
  }

  static Entry decode(String payment, String stored) {
    var parts = stored.split(" ", 3);
    return new Entry(
        payment, Account.parse(parts[2]), Long.parseLong(parts[1]), Long.parseLong(parts[0]));
  }
}
