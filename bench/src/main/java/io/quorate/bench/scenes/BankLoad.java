package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Operation;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.client.SoftwareTransaction;
import io.quorate.client.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// A bank whose accounts are spread over groups: payments with seven reads, alone and beside a
/// report each second. A report sums up all accounts at a read version, and fails if the sum is
/// wrong.
public final class BankLoad {
  private static final int ACCOUNTS_PER_GROUP = 2_000;
  private static final int PUTS_PER_CALL = 100;
  private static final int THREADS = 16;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
  private static final String ACCOUNTS = "account/";

  private final QuorateClient client;
  private final List<String> groups;

  /// Creates a bank in two or more existing groups.
  public BankLoad(QuorateClient client, List<String> groups) {
    this.client = client;
    this.groups = groups;
  }

  public void openAccounts() {
    for (var group : groups) {
      IntStream.range(0, ACCOUNTS_PER_GROUP)
          .<Operation>mapToObj(number -> Put.of(ACCOUNTS + number, "0"))
          .gather(Gatherers.windowFixed(PUTS_PER_CALL))
          .forEach(
              puts -> client.inGroup(group).transact(new Transaction(List.of(), puts, List.of())));
    }
  }

  /// Pays between random accounts of two groups.
  public void pay() {
    var random = ThreadLocalRandom.current();
    int first = random.nextInt(groups.size());
    var from = ACCOUNTS + random.nextInt(ACCOUNTS_PER_GROUP);
    var to = ACCOUNTS + random.nextInt(ACCOUNTS_PER_GROUP);
    var receipt = "receipt/" + random.nextLong();
    client.atomically(transaction -> {
      var payer = transaction.in(groups.get(first));
      payer.get(receipt);
      payer.put(receipt, to);
      book(payer, from, -1);
      book(transaction.in(groups.get((first + 1) % groups.size())), to, 1);
      return true;
    });
  }

  private static void book(SoftwareTransaction shard, String account, long amount) {
    shard.get("route");
    shard.get("frozen/" + account);
    shard.put(account, Long.toString(balance(shard.get(account).orElseThrow()) + amount));
  }

  private static long balance(KeyValue account) {
    return Long.parseLong(account.value().toString());
  }

  private void report() {
    var reader = client.at(client.readVersion(groups));
    long sum =
        groups.stream()
            .flatMap(group -> reader.in(group).scan(KeyRange.prefix(ACCOUNTS)))
            .mapToLong(BankLoad::balance)
            .sum();
    if (sum != 0) {
      throw new IllegalStateException("a report has the sum " + sum);
    }
  }

  /// Reports the rate of payments alone, and beside the reports.
  ///
  /// @param title the prefix of the names of the rows
  public void measure(Table table, String title, Product system, Duration time) {
    double alone = payments(time);
    var isRunning = Generator.during(time);
    var reports = new AtomicInteger();
    var reporting =
        CompletableFuture.runAsync(() -> {
          for (; isRunning.test(0); reports.incrementAndGet()) {
            long next = System.nanoTime() + REPORT_INTERVAL.toNanos();
            report();
            LockSupport.parkNanos(next - System.nanoTime());
          }
        });
    double beside = payments(time);
    reporting.join();
    table.report(title + ": payments per second", system, alone);
    table.report(title + ": payments beside reports, % of alone", system, 100 * beside / alone);
    table.report(title + ": reports per minute", system, reports.get() * 60.0 / time.toSeconds());
  }

  public double payments(Duration time) {
    return Generator.inThreads(THREADS, time, _ -> pay()).perSecond();
  }
}
