package io.quorate.examples.bank;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SoftwareTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A bank whose branches are groups of a cluster, so that each has its own leader and protocol.
///
/// Each payment adds to one account what it takes from another. So the sum of all accounts is
/// always zero.
///
/// | group | key | value |
/// | --- | --- | --- |
/// | `default` | `branch/NAME` | empty |
/// | a branch | `balance/OWNER` | cents |
/// | a branch | `entry/OWNER/PAYER/REFERENCE` | an [Entry] |
public final class Bank {
  private static final String BRANCHES = "branch/";
  private static final String BALANCES = "balance/";

  private final QuorateClient quorate;

  public Bank(QuorateClient quorate) {
    this.quorate = quorate;
  }

  /// Opens a branch, unless it is open.
  ///
  /// @param protocol `raft`, `paxos` or `zab`; empty for the protocol of the group `default`
  public void openBranch(String name, String protocol) {
    try {
      quorate.groups().create(name, protocol);
    } catch (QuorateException e) {
      if (!e.code().equals("ALREADY_EXISTS")) {
        throw e;
      }
      quorate.groups().list().stream()
          .filter(group -> group.name().equals(name))
          .filter(group -> !protocol.isEmpty() && !group.protocol().equals(protocol))
          .forEach(group -> {
            throw new BankException(
                "%s is already open, with the protocol %s".formatted(name, group.protocol()));
          });
    }
    quorate.atomically(transaction -> {
      var cash = Account.cash(name).balanceKey();
      if (transaction.in(name).get(cash).isEmpty()) {
        transaction.in(name).put(cash, "0");
        transaction.put(BRANCHES + name, "");
      }
      return null;
    });
  }

  public void open(Account account) {
    quorate.atomically(transaction -> {
      if (transaction.get(BRANCHES + account.branch()).isEmpty()) {
        throw noBranch(account.branch());
      }
      var branch = transaction.in(account.branch());
      if (branch.get(account.balanceKey()).isPresent()) {
        throw new BankException(account + " is already open");
      }
      branch.put(account.balanceKey(), "0");
      return null;
    });
  }

  /// Moves money between two accounts. A repeated call with the same reference changes nothing, so
  /// a program may repeat a payment whose outcome it does not know.
  ///
  /// @param reference an identifier that the payer chooses, such as the number of an invoice
  /// @return false if the payment had been made before
  public boolean pay(String reference, Account from, Account to, long cents) {
    if (cents <= 0) {
      throw new BankException("a payment needs an amount above zero");
    } else if (from.equals(to)) {
      throw new BankException(from + " cannot pay itself");
    }
    var payment = from + "/" + Account.name("a reference", reference);
    return quorate.atomically(transaction -> {
      var debit = new Entry(payment, to, -cents);
      long balance = balance(transaction, from);
      var known = transaction.in(from.branch()).get(from.entries() + payment);
      if (known.isPresent()) {
        if (!known.get().value().toString().equals(debit.encode())) {
          throw new BankException(
              "%s has already paid something else with the reference %s"
                  .formatted(from, reference));
        }
        return false;
      }
      long left = balance - cents;
      if (left < 0 && !from.isCash()) {
        throw new BankException("%s has only %s".formatted(from, Money.format(balance)));
      }
      book(transaction, from, left, debit);
      book(transaction, to, balance(transaction, to) + cents, new Entry(payment, from, cents));
      return true;
    });
  }

  private static BankException noBranch(String name) {
    return new BankException("there is no branch " + name);
  }

  private static long balance(SoftwareTransaction transaction, Account account) {
    try {
      return transaction
          .in(account.branch())
          .get(account.balanceKey())
          .map(found -> Long.parseLong(found.value().toString()))
          .orElseThrow(() -> new BankException(account + " does not exist"));
    } catch (QuorateException e) {
      throw e.code().equals("NOT_FOUND") ? noBranch(account.branch()) : e;
    }
  }

  private static void book(
      SoftwareTransaction transaction, Account account, long balance, Entry entry) {
    var branch = transaction.in(account.branch());
    branch.put(account.balanceKey(), Long.toString(balance));
    branch.put(account.entries() + entry.payment(), entry.encode());
  }

  /// The payments of an account in their order, and what they add up to.
  public record Statement(List<Entry> entries, long balance) {}

  public Statement statement(Account account) {
    return quorate.atomically(transaction -> {
      long balance = balance(transaction, account);
      var entries = new ArrayList<Entry>();
      read(transaction.in(account.branch()), account.entries()).stream()
          .sorted(Comparator.comparing(KeyValue::createRevision))
          .forEach(each ->
              entries.add(Entry.decode(suffix(each, account.entries()), each.value().toString())));
      return new Statement(entries, balance);
    });
  }

  /// Returns the balances of all accounts at one moment.
  public Map<Account, Long> balances() {
    return quorate.atomically(transaction -> {
      var balances = new LinkedHashMap<Account, Long>();
      for (var branch : read(transaction, BRANCHES)) {
        var name = suffix(branch, BRANCHES);
        for (var each : read(transaction.in(name), BALANCES)) {
          balances.put(
              new Account(name, suffix(each, BALANCES)), Long.valueOf(each.value().toString()));
        }
      }
      return balances;
    });
  }

  private static List<KeyValue> read(SoftwareTransaction transaction, String prefix) {
    return transaction.get(KeyRange.prefix(ByteSequence.of(prefix)));
  }

  /// Returns the part of a key that follows the prefix.
  private static String suffix(KeyValue found, String prefix) {
    return found.key().toString().substring(prefix.length());
  }
}
