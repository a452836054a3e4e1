package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.quorate.cli.demo.Bank;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SoftwareTransaction;
import io.quorate.client.TransactionStatus;
import io.quorate.system.Cluster;
import io.quorate.system.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests transactions across groups with the Java client and the commands, on real processes. The
/// simulator's `TransactionTest` covers the nodes' part.
class TransactionIT {
  private static final KeyRange ALL = KeyRange.prefix(ByteSequence.of(""));

  private static Cluster cluster;
  private static QuorateClient quorate;

  @BeforeAll
  static void start() throws Exception {
    cluster = SharedCluster.take();
    quorate = QuorateClient.connect(cluster.endpoints().split(",")).within(PATIENCE);
    quorate.groups().create("orders", "paxos");
    quorate.groups().create("stock", "zab");
  }

  @AfterAll
  static void stop() {
    quorate.close();
  }

  private static String get(String group, String key) {
    return quorate.inGroup(group).get(key).map(found -> found.value().toString()).orElse("");
  }

  @Test
  void programCommitsItself() {
    var transaction = quorate.begin();
    transaction.in("orders").get("self");
    transaction.in("stock").put("self", "1");
    quorate.inGroup("orders").put("self", "other");
    assertThat(transaction.commit()).as("what it has read has changed").isFalse();
    assertThat(get("stock", "self")).isEmpty();
    assertThatThrownBy(transaction::commit).isInstanceOf(IllegalStateException.class);

    var second = quorate.begin();
    second.in("orders").delete("self");
    second.in("stock").put("self", "2");
    assertThat(second.commit()).isTrue();
    assertThat(get("orders", "self")).isEmpty();
    assertThat(get("stock", "self")).isEqualTo("2");

    var aborted = quorate.begin();
    aborted.put("aborted", "1");
    aborted.abort();
    assertThat(get("default", "aborted")).isEmpty();
  }

  private static List<String> keys(List<KeyValue> found) {
    return found.stream().map(each -> each.key().toString()).toList();
  }

  @Test
  void rangesHaveNoPhantoms() {
    var range = KeyRange.prefix(ByteSequence.of("range/"));
    quorate.put("range/b", "1");
    var transaction = quorate.begin();
    transaction.put("range/a", "1");
    transaction.delete("range/b");
    transaction.put("range/c", "1");
    assertThat(keys(transaction.get(range))).containsExactly("range/a", "range/c");
    assertThat(keys(transaction.in("stock").get(ALL))).doesNotContain("range/a");
    quorate.put("range/d", "new");
    assertThat(transaction.commit()).isFalse();
    assertThat(quorate.get("range/a")).isEmpty();

    var alone = quorate.begin();
    assertThat(keys(alone.get(range))).containsExactly("range/b", "range/d");
    alone.put("range-result", "2");
    assertThat(alone.commit()).as("a transaction in one group").isTrue();
    assertThat(get("default", "range-result")).isEqualTo("2");
  }

  @Test
  void limitedReadConflictsOnlyUpToItsLastKey() {
    var stock = quorate.inGroup("stock");
    List.of("2", "4", "6", "8").forEach(each -> stock.put("queue/" + each, each));
    var firstTwo = Query.of(KeyRange.prefix("queue/")).limit(2);
    var lastTwo = firstTwo.sorted(Query.Sort.KEY, true);
    record Case(Query query, String changed, boolean commits) {}
    for (var each :
        List.of(
            new Case(firstTwo, "queue/5", true),
            new Case(firstTwo, "queue/4", false),
            new Case(lastTwo, "queue/5", true),
            new Case(lastTwo, "queue/6", false),
            new Case(lastTwo.limit(9), "queue/1", false))) {
      var transaction = stock.begin();
      transaction.get(each.query);
      transaction.put("queue-result", "1");
      stock.put(each.changed, "changed");
      assertThat(transaction.commit()).as("%s", each).isEqualTo(each.commits);
      assertThat(transaction.conflict().map(place -> place.group() + " " + place.key()))
          .isEqualTo(each.commits ? Optional.empty() : Optional.of("stock " + each.changed));
    }
  }

  @Test
  void readsSeeOwnAdditionsAndDeletedRanges() {
    var orders = quorate.inGroup("orders");
    IntStream.range(10, 40).forEach(i -> orders.put("own/" + i, "5"));
    var all = Query.of(KeyRange.prefix("own/"));
    var transaction = orders.begin();
    transaction.put("own/11", "lost");
    transaction.delete(KeyRange.between(ByteSequence.of("own/1"), ByteSequence.of("own/38")));
    transaction.add("own/20", 2);
    transaction.add("own/38", 1);
    transaction.add("own/38", 1);
    transaction.in("stock").add("own", -4);
    var expected = List.of("own/20=2", "own/38=7", "own/39=5");
    assertThat(pairs(transaction.get(all.limit(2)))).isEqualTo(expected.subList(0, 2));
    assertThat(pairs(transaction.get(all.limit(3).sorted(Query.Sort.KEY, true))))
        .isEqualTo(expected.reversed());
    var three =
        transaction.getAll(
            transaction.key("own/10"),
            transaction.in("stock").key("own"),
            transaction.key("own/39"));
    assertThat(three.stream().map(found -> pairs(found.stream().toList())))
        .containsExactly(List.of(), List.of("own=-4"), List.of("own/39=5"));
    assertThat(transaction.commit()).isTrue();

    assertThat(pairs(orders.get(all).keyValues())).isEqualTo(expected);
    assertThat(transaction.revisions())
        .isEqualTo(
            Map.of(
                "orders", orders.get("own/20").orElseThrow().modRevision(),
                "stock", quorate.inGroup("stock").get("own").orElseThrow().modRevision()));
  }

  private static List<String> pairs(List<KeyValue> found) {
    return found.stream().map(each -> each.key() + "=" + each.value()).toList();
  }

  @Test
  void counterAddsWithOneCallAndKeepsItsChecks() throws Exception {
    var counter = quorate.inGroup("stock").counter("hot");
    counter.incrementAndGet();
    long calls = quorate.statistics().writes().count();
    var sums = new ConcurrentSkipListSet<Long>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, 200)
          .forEach(_ -> threads.execute(() -> sums.add(counter.incrementAndGet())));
    }
    assertThat(sums).hasSize(200).endsWith(201L);
    assertThat(quorate.statistics().writes().count() - calls).isLessThan(220);
    assertThatThrownBy(() -> counter.addAndGet(Long.MAX_VALUE))
        .isInstanceOf(ArithmeticException.class);
    quorate.inGroup("stock").put("hot", "many");
    assertThatThrownBy(counter::incrementAndGet).hasMessage("key \"hot\" holds no number: many");
  }

  @Test
  void abortedFunctionRunsAgainIfItsReadsWereOutdated() {
    var seen = new ArrayList<Boolean>();
    boolean result =
        quorate.atomically(transaction -> {
          seen.add(transaction.in("stock").get("outdated").isPresent());
          quorate.inGroup("stock").put("outdated", "1");
          transaction.abort();
          return seen.getLast();
        });
    assertThat(result).isTrue();
    assertThat(seen).containsExactly(false, true);
  }

  @Test
  void topShowsWhereConflictsHappen() {
    var isRunning = new AtomicBoolean(true);
    var conflicts =
        CompletableFuture.runAsync(() -> {
          while (isRunning.get()) {
            var transaction = quorate.begin();
            transaction.in("stock").get("contended/7");
            transaction.in("orders").put("calm/7", "1");
            quorate.inGroup("stock").put("contended/7", "1");
            transaction.commit();
          }
        });
    try {
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(quorate.groups().top("").prefixes())
                  .filteredOn(row -> row.conflicts() > 0)
                  .extracting(row -> row.group() + " " + row.name())
                  .containsExactly("stock contended/"));
    } finally {
      isRunning.set(false);
      conflicts.join();
    }
  }

  @Test
  void timeoutCoversAllAttemptsAndItsErrorNamesTheKey() {
    ThrowingCallable conflicting =
        () ->
            quorate
                .within(Duration.ofSeconds(8))
                .atomically(transaction -> {
                  transaction.in("orders").get("calm");
                  transaction.in("stock").get("named");
                  quorate.inGroup("stock").put("named", "1");
                  transaction.in("orders").put("calm", "1");
                  return true;
                });
    assertThatThrownBy(conflicting).hasMessageContaining("last \"named\" in group stock");
    ThrowingCallable slow =
        () ->
            quorate
                .within(Duration.ofSeconds(1))
                .atomically(transaction -> {
                  sleep(1_100);
                  transaction.put("too-late", "1");
                  return true;
                });
    assertThatThrownBy(slow).isInstanceOf(QuorateException.Refused.class);
    assertThat(quorate.get("too-late")).isEmpty();
  }

  /// A slow transaction must reserve its keys, because it would otherwise never find a moment
  /// without conflicting writes.
  @Test
  void slowTransactionMakesProgress() throws Exception {
    var fast = QuorateClient.connect(cluster.endpoints().split(","));
    var threads = Executors.newFixedThreadPool(1);
    try {
      // The interrupt ends a put with an exception. Uncaught, it would fail other tests that wait.
      var _ =
          threads.submit(() -> {
            for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
              fast.inGroup("orders").put("busy", "%d".formatted(i));
            }
          });
      var seen =
          quorate.atomically(transaction -> {
            var busy = transaction.in("orders").get("busy");
            sleep(200);
            transaction
                .in("stock")
                .put("seen", busy.map(each -> each.value().toString()).orElse(""));
            return busy;
          });
      assertThat(seen).isPresent();
    } finally {
      threads.shutdownNow();
      threads.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS);
      fast.close();
    }
  }

  /// The keys of a transaction are reserved for only two seconds, and this function takes longer.
  @Test
  void functionThatOutlastsItsReservationIsCommitted() {
    var runs = new AtomicInteger();
    quorate.atomically(transaction -> {
      transaction.in("orders").get("slow");
      if (runs.getAndIncrement() < 3) {
        quorate.inGroup("orders").put("slow", "%d".formatted(runs.get()));
      } else {
        sleep(3_000);
      }
      transaction.in("stock").put("slow", "done");
      return true;
    });
    assertThat(runs).hasValue(4);
    assertThat(get("stock", "slow")).isEqualTo("done");
  }

  private static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void namespaceAppliesToAllGroups() {
    try (var inside =
        QuorateClient.builder()
            .endpoints(cluster.endpoints().split(","))
            .namespace("mine/")
            .build()) {
      inside.atomically(transaction -> {
        transaction.in("orders").get("key");
        transaction.in("orders").put("key", "1");
        transaction.in("stock").put("key", "2");
        return true;
      });
    }
    assertThat(get("orders", "mine/key")).isEqualTo("1");
    assertThat(get("stock", "mine/key")).isEqualTo("2");
  }

  /// The client calls the group whose name comes first, and that group calls the others.
  @ParameterizedTest
  @CsvSource({"nowhere, GROUP_NOT_FOUND", "unknown, PARTICIPANT_NOT_FOUND"})
  void unknownGroupIsNamed(String group, String reason) {
    assertThatThrownBy(() ->
            quorate.atomically(transaction -> {
              transaction.in("orders").put("key", "1");
              transaction.in(group).put("key", "1");
              return true;
            }))
        .isInstanceOfSatisfying(
            QuorateException.Refused.class, e -> assertThat(e.reason()).isEqualTo(reason))
        .hasMessageContaining("there is no group \"%s\"", group);
    assertThat(get("orders", "key")).isEmpty();
  }

  /// A transaction's function may rely on invariants that all transactions maintain, here that a
  /// key exists in one of two groups.
  @Test
  void functionThatSawTwoMomentsRunsAgain() {
    quorate.inGroup("orders").put("moving", "1");
    var runs = new AtomicInteger();
    var found =
        quorate.atomically(transaction -> {
          var before = transaction.in("stock").get("moving");
          if (runs.getAndIncrement() == 0) {
            quorate.atomically(other -> {
              other.in("orders").delete("moving");
              other.in("stock").put("moving", "1");
              return true;
            });
          }
          return before.or(() -> transaction.in("orders").get("moving")).orElseThrow();
        });
    assertThat(found.value()).hasToString("1");
    assertThat(runs).hasValue(2);
  }

  /// After the group is created again, the revision of the transaction's first read is a future
  /// revision of the new group.
  @Test
  void functionRunsAgainWhenItsGroupWasCreatedAgain() {
    quorate.groups().create("temporary");
    quorate.inGroup("temporary").put("key", "1");
    var runs = new AtomicInteger();
    var found =
        quorate.atomically(transaction -> {
          var group = transaction.in("temporary");
          group.get("key");
          if (runs.getAndIncrement() == 0) {
            quorate.groups().delete("temporary");
            quorate.groups().create("temporary");
          }
          return group.get("other");
        });
    assertThat(found).isEmpty();
    assertThat(runs).hasValue(2);
    quorate.groups().delete("temporary");
  }

  @Test
  void functionThatCommitsItselfRunsAgainAfterAConflict() {
    var runs = new AtomicInteger();
    quorate.atomically(transaction -> {
      transaction.in("stock").get("twice");
      if (runs.getAndIncrement() == 0) {
        quorate.inGroup("stock").put("twice", "1");
      }
      transaction.in("orders").put("twice", "2");
      return transaction.commit();
    });
    assertThat(get("orders", "twice")).isEqualTo("2");
    assertThat(runs).hasValue(2);
  }

  @Test
  void programsContinueWhenAGroupIsCreatedAgain() {
    for (var protocol : List.of("raft", "zab")) {
      quorate.groups().create("again", protocol);
      var old = quorate.begin();
      old.in("again").get("key");
      old.in("again").put("key", protocol);
      old.in("stock").put("again", protocol);
      assertThat(old.commit()).isTrue();
      quorate.groups().delete("again");
    }
    assertThat(get("stock", "again")).isEqualTo("zab");
  }

  @Test
  void manyKeysCanBeReadInOneGroup() {
    boolean isCommitted =
        quorate.atomically(transaction -> {
          for (int i = 0; i < 300; i++) {
            transaction.get("many/" + i);
          }
          transaction.put("many", "300");
          return transaction.commit();
        });
    assertThat(isCommitted).isTrue();
  }

  @Test
  void invalidGroupNameIsRefused() {
    var transaction = quorate.begin();
    assertThatThrownBy(() -> transaction.in("a b"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a group's name has letters, digits");
  }

  @Test
  void exceptionOfTheFunctionEndsTheTransaction() {
    var runs = new AtomicInteger();
    assertThatThrownBy(() ->
            quorate.atomically(transaction -> {
              runs.incrementAndGet();
              transaction.in("stock").put("refused", "1");
              transaction.in("orders").get("refused");
              return transaction.get("refused").orElseThrow();
            }))
        .isInstanceOf(NoSuchElementException.class);
    assertThat(runs).hasValue(1);
    assertThat(get("stock", "refused")).isEmpty();
  }

  private static Cluster.Ran run(String... arguments) throws Exception {
    var all = new ArrayList<>(List.of(arguments));
    all.add("--endpoints=" + cluster.endpoints());
    return Cluster.run(Cluster.quorate(all.toArray(String[]::new)));
  }

  @Test
  void commandsShowUnfinishedTransactions() throws Exception {
    var listed = run("txn", "list", "--output=json");
    assertThat(JsonParser.parseString(listed.out()).getAsJsonObject().has("transactions")).isTrue();
    assertThat(run("txn", "show", "2-1-1").exit()).isEqualTo(1);
    assertThat(run("txn", "resolve", "2-1-1").err())
        .contains("transaction 2-1-1 is not prepared in any group");
    assertThat(run("txn", "resolve", "nonsense").err())
        .contains("\"nonsense\" is not the id of a transaction");
    assertThat(run("txn", "--then", "put txn-key 1").out()).startsWith("SUCCESS");
  }

  private static List<TransactionStatus> lockers(List<ByteSequence> keys) {
    return quorate.transactions().list().stream()
        .filter(each -> each.locked().containsValue(keys))
        .toList();
  }

  /// After three conflicts, the keys of a transaction are locked before its function runs.
  @Test
  void lockedKeysAreListedAndCanBeReleased() {
    var runs = new AtomicInteger();
    quorate.atomically(transaction -> {
      transaction.in("orders").get("locked");
      transaction.in("stock").put("locked", "done");
      if (runs.getAndIncrement() < 3) {
        return quorate.inGroup("orders").put("locked", "%d".formatted(runs.get()));
      }
      var key = List.of(ByteSequence.of("locked"));
      assertThat(lockers(key))
          .singleElement()
          .satisfies(found -> {
            assertThat(found.locked()).isEqualTo(Map.of("orders", key, "stock", key));
            assertThat(quorate.transactions().resolve(found.id())).isFalse();
          });
      assertThat(lockers(key)).isEmpty();
      return true;
    });
    assertThat(runs).hasValue(4);
    assertThat(get("stock", "locked")).isEqualTo("done");
  }

  /// Nodes are killed at random while money moves between groups with different protocols.
  @Test
  void sumStaysTheSameWhileNodesAreKilled() throws Exception {
    long seed = Long.getLong("bank.seed", 1);
    var random = new Random(seed);
    try (var killed = Cluster.of(3, "bank").startAll();
        var bank = new Bank(List.of(killed.endpoints().split(",")));
        var threads = Executors.newCachedThreadPool()) {
      bank.open();
      for (int i = 0; i < 6; i++) {
        threads.execute(bank::work);
      }
      for (int round = 0; round < 3; round++) {
        int node = 1 + random.nextInt(3);
        Thread.sleep(random.nextInt(1_500));
        killed.kill(node);
        Thread.sleep(random.nextInt(1_500));
        check(bank, seed);
        killed.start(node);
        killed.awaitReady(node);
        check(bank, seed);
      }
      bank.stopWork();
      threads.shutdown();
      assertThat(threads.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
      check(bank, seed);
      assertThat(bank.transfers()).isPositive();
      try (var client = QuorateClient.connect(killed.endpoints().split(","))) {
        Awaitility.await()
            .atMost(PATIENCE)
            .untilAsserted(() -> assertThat(client.transactions().list()).isEmpty());
      }
    }
  }

  private static void check(Bank bank, long seed) {
    assertThat(bank.audit().values().stream().mapToInt(Integer::intValue).sum())
        .as("seed %d", seed)
        .isEqualTo(bank.total());
  }

  /// Programs written for one group keep working.
  @Test
  void transactionInOneGroupIsAnOrdinaryOne() {
    long before = quorate.get("single").map(KeyValue::version).orElse(0L);
    quorate.<Object>atomically((SoftwareTransaction transaction) -> {
      transaction.get("single");
      transaction.put("single", "1");
      return null;
    });
    assertThat(quorate.get("single").orElseThrow().version()).isEqualTo(before + 1);
  }
}
