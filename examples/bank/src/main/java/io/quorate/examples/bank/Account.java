package io.quorate.examples.bank;

import java.text.Normalizer;

/// An account of a branch.
public record Account(String branch, String owner) {
  private static final String CASH = "cash";

  public Account {
    if (branch.isEmpty()) {
      throw new BankException("an account has a branch and an owner, such as berlin/ada");
    }
    owner = name("an owner", owner);
  }

  /// Validates and normalizes a name, so that names that look the same are equal: it strips
  /// surrounding spaces, and converts the name to one Unicode form.
  static String name(String what, String typed) {
    var name = Normalizer.normalize(typed.strip(), Normalizer.Form.NFC);
    if (!name.matches("[^/\\p{Cntrl}]{1,100}")) {
      throw new BankException(
          "%s has 1 to 100 characters and no slash, unlike \"%s\"".formatted(what, name));
    }
    return name;
  }

  /// Parses an account in the form `BRANCH/OWNER`, such as `berlin/ada`.
  public static Account parse(String text) {
    var parts = text.split("/", 2);
    if (parts.length < 2 || parts[0].isBlank() || parts[1].isBlank()) {
      throw new BankException("an account looks like berlin/ada, not \"%s\"".formatted(text));
    }
    return new Account(parts[0], parts[1]);
  }

  /// Returns the cash account of a branch. Its balance is the money that the branch has paid out,
  /// minus what was paid in, and is usually below zero.
  public static Account cash(String branch) {
    return new Account(branch, CASH);
  }

  boolean isCash() {
    return owner.equals(CASH);
  }

  String balanceKey() {
    return balancesOf(branch) + owner;
  }

  /// Returns the common prefix of the keys that hold the balances of a branch.
  static String balancesOf(String branch) {
    return Shards.DATA + branch + "/balance/";
  }

  /// Returns the common prefix of the keys that hold the entries of this account's statement.
  String entries() {
    return "%s%s/entry/%s/".formatted(Shards.DATA, branch, owner);
  }

  @Override
  public String toString() {
    return branch + "/" + owner;
  }
}
