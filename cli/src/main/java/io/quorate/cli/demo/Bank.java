package io.quorate.cli.demo;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SoftwareTransaction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// The bank of `quorate demo`: accounts in several groups, between which clients move money. Money
/// is never created or lost.
public final class Bank implements AutoCloseable {
  /// The names of the bank's groups. Each group begins with the protocol that it is named after.
  private static final List<String> GROUPS = List.of("paxos", "raft", "zab");

  private static final int ACCOUNTS = 10;
  private static final int START = 100;

  private static final String PREFIX = "account/";
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private final QuorateClient client;
  private final AtomicBoolean isWorking = new AtomicBoolean(true);
  private final AtomicInteger transfers = new AtomicInteger();

  private final AtomicInteger conflicts = new AtomicInteger();

  public Bank(List<String> addresses) {
    this.client = QuorateClient.connect(addresses).within(PATIENCE);
  }

  /// The money in all accounts.
  public int total() {
    return GROUPS.size() * ACCOUNTS * START;
  }

  public int transfers() {
    return transfers.get();
  }

  /// How often a transfer was repeated because of a conflict.
  public int conflicts() {
    return conflicts.get();
  }

  /// Creates the groups and the accounts.
  public void open() {
    GROUPS.forEach(group -> client.groups().create(group, group));
    client.atomically(transaction -> {
      for (var group : GROUPS) {
        for (int i = 0; i < ACCOUNTS; i++) {
          transaction.in(group).put(PREFIX + i, String.valueOf(START));
        }
      }
      return true;
    });
  }

  /// Switches a group to another protocol, while the transfers continue.
  public void switchProtocol(String group, String protocol) {
    client.groups().switchProtocol(group, protocol);
  }

  /// Makes random transfers until [#stopWork] is called.
  public void work() {
    while (isWorking.get()) {
      var attempts = new AtomicInteger();
      var transfer = Transfer.random();
      try {
        client.atomically(transaction -> {
          attempts.incrementAndGet();
          return transfer.run(transaction);
        });
        transfers.incrementAndGet();
      } catch (QuorateException e) {
        // A failed transfer has moved either no money or the whole amount, so the sum of all
        // accounts stays the same.
      }
      conflicts.addAndGet(Math.max(0, attempts.get() - 1));
    }
  }

  private record Account(String group, String key) {
    int balance(SoftwareTransaction transaction) {
      return Integer.parseInt(transaction.in(group).get(key).orElseThrow().value().toString());
    }

    void add(SoftwareTransaction transaction, int amount) {
      transaction.in(group).put(key, String.valueOf(balance(transaction) + amount));
    }
  }

  /// A transfer between two accounts. They are chosen before the transaction begins, because a
  /// retry has to use the same accounts.
  private record Transfer(Account from, Account to, int amount) {
    static Transfer random() {
      var random = ThreadLocalRandom.current();
      int from = random.nextInt(GROUPS.size());
      int to = (from + 1 + random.nextInt(GROUPS.size() - 1)) % GROUPS.size();
      return new Transfer(
          new Account(GROUPS.get(from), PREFIX + random.nextInt(ACCOUNTS)),
          new Account(GROUPS.get(to), PREFIX + random.nextInt(ACCOUNTS)),
          1 + random.nextInt(20));
    }

    boolean run(SoftwareTransaction transaction) {
      int moved = Math.min(amount, from.balance(transaction));
      from.add(transaction, -moved);
      to.add(transaction, moved);
      return true;
    }
  }

  /// The money in each group, read in one transaction.
  public Map<String, Integer> audit() {
    return client.atomically(transaction -> {
      var sums = new LinkedHashMap<String, Integer>();
      for (var group : GROUPS) {
        var accounts = transaction.in(group).get(KeyRange.prefix(ByteSequence.of(PREFIX)));
        sums.put(
            group,
            accounts.stream().mapToInt(each -> Integer.parseInt(each.value().toString())).sum());
      }
      return sums;
    });
  }

  public void stopWork() {
    isWorking.set(false);
  }

  @Override
  public void close() {
    stopWork();
    client.close();
  }
}
