package io.quorate.examples.bank;

import io.quorate.client.Feed;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import io.quorate.client.SoftwareTransaction;
import io.quorate.client.Subscription;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A bank whose branches are spread over the groups of a cluster, its [Shards].
///
/// Each payment adds to one account what it takes from another. So the sum of all accounts is
/// always zero.
///
/// | group | key | value |
/// | --- | --- | --- |
/// | `default` | `shard/NAME` | that name |
/// | `default` | `branch/NAME` | the shard in which to look for its route |
/// | a shard | `route/BRANCH` | a [Route] |
/// | a shard | `data/BRANCH/balance/OWNER` | the cents, and the number of entries |
/// | a shard | `data/BRANCH/entry/OWNER/PAYER/REFERENCE` | an [Entry] |
public final class Bank {
  /// The payments of an account in their order, and what they add up to.
  public record Statement(List<Entry> entries, long balance) {}

  /// An entry with its account.
  public record Booking(Account account, Entry entry) {}

  /// Receives the payments of the whole bank.
  public interface Listener {
    /// Reports both entries of each payment since the last batch.
    ///
    /// @param position where [Bank#follow] can resume
    void onBatch(List<Booking> bookings, ReadVersion position);

    void onEnd(QuorateException failure);
  }

  private record Balance(long cents, long entries) {
    static final Balance NEW = new Balance(0, 0);

    static Balance of(KeyValue stored) {
      var parts = stored.value().toString().split(" ", 2);
      return new Balance(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    String encode() {
      return cents + " " + entries;
    }
  }

  private final QuorateClient quorate;
  private final Shards shards;

  public Bank(QuorateClient quorate) {
    this.quorate = quorate;
    this.shards = new Shards(quorate);
  }

  /// Opens a branch in a shard of the same name, unless it is open.
  ///
  /// @param protocol `raft`, `paxos` or `zab`; empty for the protocol of the group `default`
  public void openBranch(String name, String protocol) {
    shards.create(name, protocol);
    quorate.atomically(transaction -> {
      if (shards.place(transaction, name, name)) {
        transaction.in(name).put(Account.cash(name).balanceKey(), Balance.NEW.encode());
      }
      return null;
    });
  }

  /// Moves a branch to a shard, which may be new, while payments go on. If the call fails, repeat
  /// it.
  public void move(String branch, String shard) {
    shards.create(shard, "");
    boolean isDone = false;
    while (!isDone) {
      isDone = shards.moveSome(branch, shard);
    }
  }

  /// Returns the transaction's view of the shard that has a key of an account.
  private SoftwareTransaction shardOf(
      SoftwareTransaction transaction, Account account, String key) {
    return transaction.in(shards.route(transaction, account.branch()).groupOf(key));
  }

  private Optional<KeyValue> get(SoftwareTransaction transaction, Account account, String key) {
    return shardOf(transaction, account, key).get(key);
  }

  private void put(SoftwareTransaction transaction, Account account, String key, String value) {
    shardOf(transaction, account, key).put(key, value);
  }

  public void open(Account account) {
    quorate.atomically(transaction -> {
      if (get(transaction, account, account.balanceKey()).isPresent()) {
        throw new BankException(account + " is already open");
      }
      put(transaction, account, account.balanceKey(), Balance.NEW.encode());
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
      long balance = balance(transaction, from).cents();
      var known = get(transaction, from, from.entries() + payment);
      if (known.isPresent()) {
        var entry = Entry.decode(payment, known.get().value().toString());
        if (entry.cents() != -cents || !entry.partner().equals(to)) {
          throw new BankException(
              "%s has already paid something else with the reference %s"
                  .formatted(from, reference));
        }
        return false;
      } else if (balance < cents && !from.isCash()) {
        throw new BankException("%s has only %s".formatted(from, Money.format(balance)));
      }
      book(transaction, payment, from, to, -cents);
      book(transaction, payment, to, from, cents);
      return true;
    });
  }

  private Balance balance(SoftwareTransaction transaction, Account account) {
    return get(transaction, account, account.balanceKey())
        .map(Balance::of)
        .orElseThrow(() -> new BankException(account + " does not exist"));
  }

  private void book(
      SoftwareTransaction transaction,
      String payment,
      Account account,
      Account partner,
      long cents) {
    var before = balance(transaction, account);
    var after = new Balance(before.cents() + cents, before.entries() + 1);
    put(transaction, account, account.balanceKey(), after.encode());
    put(
        transaction,
        account,
        account.entries() + payment,
        new Entry(payment, partner, cents, after.entries()).encode());
  }

  public Statement statement(Account account) {
    return quorate.atomically(transaction -> {
      var entries =
          shards.route(transaction, account.branch()).groups().stream()
              .flatMap(
                  shard -> transaction.in(shard).get(KeyRange.prefix(account.entries())).stream())
              .map(each -> Entry.decode(suffix(each, account.entries()), each.value().toString()))
              .sorted(Comparator.comparingLong(Entry::number))
              .toList();
      return new Statement(entries, balance(transaction, account).cents());
    });
  }

  /// Returns the present moment of the whole bank.
  public ReadVersion now() {
    return quorate.readVersionOfGroupsIn(Shards.DIRECTORY);
  }

  /// Returns the balances of all accounts at one moment. It needs no routes, because each key is in
  /// exactly one shard at that moment.
  public Map<Account, Long> balances() {
    var version = now();
    var reader = quorate.at(version);
    var balances = new LinkedHashMap<Account, Long>();
    for (var found : reader.scan(KeyRange.prefix(Shards.BRANCHES)).toList()) {
      var branch = suffix(found, Shards.BRANCHES);
      var prefix = Account.balancesOf(branch);
      for (var shard : version.groups()) {
        reader
            .in(shard)
            .scan(KeyRange.prefix(prefix))
            .forEach(each ->
                balances.put(new Account(branch, suffix(each, prefix)), Balance.of(each).cents()));
      }
    }
    return balances;
  }

  /// Reports each payment after a moment once, until the result is closed.
  public Subscription follow(ReadVersion after, Listener listener) {
    var feed = Feed.of(KeyRange.prefix(Shards.DATA), after).groupsListedIn(Shards.DIRECTORY);
    return quorate.feed(feed, new EntryFeed(listener));
  }

  /// Returns the part of a key that follows the prefix.
  private static String suffix(KeyValue found, String prefix) {
    return found.key().toString().substring(prefix.length());
  }
}
