package io.quorate.examples.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import io.quorate.junit.QuorateExtension;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuorateExtension.class)
class BankTest {
  /// The extension empties only the group `default`, so each test has branches of its own.
  private static int tests;

  private Bank bank;
  private Account ada;
  private Account rui;

  @BeforeEach
  void open(QuorateClient quorate) {
    tests++;
    bank = new Bank(quorate);
    ada = account("berlin" + tests, "raft", "ada");
    rui = account("lisbon" + tests, "paxos", "rui");
    bank.pay("start", Account.cash(ada.branch()), ada, 100_00);
  }

  private Account account(String branch, String protocol, String owner) {
    bank.openBranch(branch, protocol);
    var account = new Account(branch, owner);
    bank.open(account);
    return account;
  }

  private long balance(Account account) {
    return bank.balances().get(account);
  }

  private static void refuses(String message, Runnable call) {
    assertEquals(message, assertThrows(BankException.class, call::run).getMessage());
  }

  @Test
  void paysBetweenBranches() {
    bank.pay("book", ada, rui, 12_50);
    bank.pay("book", ada, rui, 12_50);
    assertEquals(87_50, balance(ada), "the repeated payment changes nothing");
    assertEquals(12_50, balance(rui));
    bank.pay("book", rui, ada, 2_50);
    var entries = bank.statement(ada).entries();
    assertEquals(List.of(100_00L, -12_50L, 2_50L), entries.stream().map(Entry::cents).toList());
    assertEquals(List.of(rui, rui), entries.stream().skip(1).map(Entry::partner).toList());
    assertEquals(90_00, bank.statement(ada).balance());
  }

  @Test
  void refusesWhatIsNotPossible() {
    refuses(ada + " has only 100.00", () -> bank.pay("1", ada, rui, 100_01));
    bank.pay("2", ada, rui, 1);
    refuses(
        ada + " has already paid something else with the reference 2",
        () -> bank.pay("2", ada, rui, 2));
    refuses(ada + " is already open", () -> bank.open(ada));
    refuses(
        ada.branch() + "/eve does not exist",
        () -> bank.pay("3", ada, Account.parse(ada.branch() + "/eve"), 1));
    refuses("there is no branch paris", () -> bank.open(Account.parse("paris/eve")));
    assertThrows(BankException.class, () -> bank.pay("4", ada, ada, 1));
    assertThrows(BankException.class, () -> bank.pay("5", ada, rui, -1));
    assertThrows(BankException.class, () -> Account.parse("ada"));
    assertEquals(99_99, balance(ada));
  }

  /// All pay from the same few accounts, which must neither lose money nor go below zero.
  @Test
  void concurrentPaymentsKeepTheSum() throws Exception {
    var accounts = List.of(ada, rui, account("oslo" + tests, "zab", "liv"));
    try (var threads = Executors.newFixedThreadPool(4)) {
      var clients = new ArrayList<Callable<Void>>();
      for (int i = 0; i < 4; i++) {
        var random = new Random(i);
        var client = "client" + i;
        clients.add(() -> {
          for (int payment = 0; payment < 25; payment++) {
            int from = random.nextInt(3);
            var to = accounts.get((from + 1 + random.nextInt(2)) % 3);
            try {
              bank.pay(client + payment, accounts.get(from), to, 1 + random.nextInt(80_00));
            } catch (BankException e) {
              assertTrue(e.getMessage().contains("has only"), e.getMessage());
            }
          }
          return null;
        });
      }
      for (var client : threads.invokeAll(clients)) {
        client.get();
      }
    }
    assertEquals(0, bank.balances().values().stream().mapToLong(Long::longValue).sum());
    for (var account : accounts) {
      var statement = bank.statement(account);
      assertTrue(statement.balance() >= 0);
      assertEquals(statement.balance(), statement.entries().stream().mapToLong(Entry::cents).sum());
    }
  }

  /// The first program stops after one step, as after a crash. A second one finishes the move.
  @Test
  void branchMovesUnderLoadBesideReportsAndAFeed(QuorateClient quorate) throws Exception {
    var bookings = new LinkedBlockingQueue<Bank.Booking>();
    var unbalanced = new CopyOnWriteArrayList<Object>();
    var listener =
        new Bank.Listener() {
          @Override
          public void onBatch(List<Bank.Booking> batch, ReadVersion position) {
            if (batch.stream().mapToLong(each -> each.entry().cents()).sum() != 0) {
              unbalanced.add(batch);
            }
            bookings.addAll(batch);
          }

          @Override
          public void onEnd(QuorateException failure) {
            unbalanced.add(failure);
          }
        };
    var shard = "north" + tests;
    var payments = new AtomicInteger();
    Runnable pay = () -> bank.pay("payment " + payments.incrementAndGet(), ada, rui, 1);
    try (var _ = bank.follow(bank.now(), listener)) {
      IntStream.range(0, 150).forEach(_ -> pay.run());
      var crashing = new Shards(quorate);
      crashing.create(shard, "");
      assertFalse(crashing.moveSome(ada.branch(), shard));
      pay.run();
      assertEquals(152, bank.statement(ada).entries().size(), "the entries in both shards");
      refuses(
          "%s is moving to %s: finish that move first".formatted(ada.branch(), shard),
          () -> bank.move(ada.branch(), rui.branch()));

      var move = CompletableFuture.runAsync(() -> new Bank(quorate).move(ada.branch(), shard));
      do {
        pay.run();
        assertEquals(0, bank.balances().values().stream().mapToLong(Long::longValue).sum());
      } while (!move.isDone());
      move.get();
      pay.run();

      var seen = new HashSet<Bank.Booking>();
      while (seen.size() < 2 * payments.get()) {
        var next = bookings.poll(1, TimeUnit.MINUTES);
        assertTrue(next != null && seen.add(next), "each entry comes once: " + next + unbalanced);
      }
    }
    assertEquals(List.of(), unbalanced);
    assertEquals(100_00 - payments.get(), balance(ada));
    assertEquals(
        LongStream.rangeClosed(1, payments.get() + 1).boxed().toList(),
        bank.statement(ada).entries().stream().map(Entry::number).toList());
    assertEquals(
        0, quorate.inGroup(ada.branch()).get(Query.of(KeyRange.prefix(Shards.DATA))).count());
  }

  @Test
  void readsAmounts() {
    assertEquals(12_50, Money.parse("12.50"));
    assertEquals(12_50, Money.parse("12,5"));
    assertEquals(12_00, Money.parse("12"));
    refuses("an amount has at most 15 digits before the point", () -> Money.parse("9".repeat(20)));
    for (var wrong : List.of("", "-1", "1,000", "1.234,50", "1e3", "12.505")) {
      refuses("an amount looks like 12.50, not " + wrong, () -> Money.parse(wrong));
    }
  }
}
