package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.demo.Bank;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/// The program of [PartitionIT] on the private network. It exits with 1 if a check failed.
final class PartitionRun {
  /// The names of the groups. Each group runs the protocol that it is named after.
  private static final List<String> GROUPS = List.of("paxos", "raft", "zab");

  private static final int BANK_CLIENTS = 2;
  private static final int LIST_CLIENTS = 6;

  /// The time in which a transaction must succeed after links fail or are repaired.
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  /// Clients send a commit to another node after a third of this time.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final long start = System.nanoTime();
  private final Random random;
  private final List<String> addresses;
  private final Bank bank;
  private final ListClients lists = new ListClients(GROUPS);
  private volatile boolean isOver;
  private int audits;

  private PartitionRun(long seed, List<String> addresses) {
    this.random = new Random(seed);
    this.addresses = addresses;
    this.bank = new Bank(addresses);
  }

  /// @param arguments the seed and the duration in seconds
  public static void main(String[] arguments) throws Exception {
    long seed = Long.parseLong(arguments[0]);
    int seconds = Integer.parseInt(arguments[1]);
    System.out.println("partition test: seed " + seed + ", " + seconds + " s");
    try (var cluster =
        Cluster.of(3, "partition", Suite.DEFAULT_TIMEOUT).onPrivateNetwork().startAll()) {
      new PartitionRun(seed, List.of(cluster.endpoints().split(","))).run(seconds);
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1); // clients may still be running
    }
  }

  private QuorateClient connect() {
    return QuorateClient.connect(addresses).within(TIMEOUT);
  }

  private void run(int seconds) throws Exception {
    bank.open();
    var threads = Executors.newCachedThreadPool();
    for (int i = 0; i < BANK_CLIENTS; i++) {
      threads.execute(bank::work);
    }
    for (int i = 0; i < LIST_CLIENTS; i++) {
      var choices = new Random(random.nextLong());
      threads.execute(() -> {
        try (var client = connect()) {
          lists.work(client, choices);
        }
      });
    }
    var auditor = CompletableFuture.runAsync(this::audit, threads);
    try (var client = connect()) {
      while (seconds() < seconds && !auditor.isDone()) {
        disturb(client);
      }
      end(threads);
      auditor.join();
      var unfinished = client.transactions();
      Awaitility.await("all transactions are finished")
          .atMost(RECOVERY)
          .ignoreExceptionsInstanceOf(QuorateException.class)
          .untilAsserted(() -> assertThat(unfinished.list()).isEmpty());
      checkSum();
      lists.verify(client.within(PATIENCE));
    }
    say("%d transfers, %d audits, %d appends", bank.transfers(), audits, lists.committed());
    assertThat(List.of(bank.transfers(), lists.committed())).doesNotContain(0);
  }

  private void end(ExecutorService threads) throws InterruptedException {
    isOver = true;
    bank.stopWork();
    lists.stop();
    threads.shutdown();
    assertThat(threads.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  private long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
  }

  private void say(String what, Object... details) {
    System.out.printf("%3d s: %s%n", seconds(), what.formatted(details));
  }

  // Checks

  private void audit() {
    while (!isOver) {
      try {
        checkSum();
        audits++;
      } catch (QuorateException e) {
        // No node could answer.
      }
    }
  }

  private void checkSum() {
    assertThat(bank.audit().values().stream().mapToInt(Integer::intValue).sum())
        .as("the money in all accounts")
        .isEqualTo(bank.total());
  }

  private void awaitTransaction(QuorateClient client) {
    long before = System.nanoTime();
    Awaitility.await("a transaction in all groups")
        .atMost(RECOVERY)
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptionsInstanceOf(QuorateException.class)
        .until(() ->
            client.atomically(transaction -> {
              GROUPS.forEach(group -> transaction.in(group).put("time", String.valueOf(before)));
              return true;
            }));
    say("transactions after %d ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - before));
  }

  // Faults

  private void disturb(QuorateClient client) throws InterruptedException {
    Thread.sleep(random.nextInt(1_000));
    int node = 1 + random.nextInt(3);
    int other = 1 + node % 3;
    switch (random.nextInt(4)) {
      case 0 -> {
        say("node %d is cut off", node);
        PrivateNetwork.cutOff(node);
      }
      case 1 -> {
        say("node %d receives nothing", node);
        PrivateNetwork.deafen(node);
      }
      case 2 -> {
        say("node %d sends nothing", node);
        PrivateNetwork.mute(node);
      }
      default -> {
        say("nodes %d and %d are separated", node, other);
        PrivateNetwork.separate(node, other);
      }
    }
    Thread.sleep(random.nextInt(3_000));
    if (random.nextBoolean()) {
      awaitTransaction(client);
    }
    say("the network is repaired");
    PrivateNetwork.heal();
    awaitTransaction(client);
  }
}
