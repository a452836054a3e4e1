package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Event;
import io.quorate.client.Feed;
import io.quorate.client.FeedListener;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Operation;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import io.quorate.client.Transaction;
import io.quorate.system.Cluster;
import io.quorate.system.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests read versions and feeds with the Java client and the commands, on real processes.
class ReadVersionIT {
  private static Cluster cluster;
  private static QuorateClient quorate;

  @BeforeAll
  static void start() throws Exception {
    cluster = SharedCluster.take();
    quorate = QuorateClient.connect(cluster.endpoints().split(",")).within(PATIENCE);
    quorate.groups().create("east", "paxos");
    quorate.groups().create("west", "zab");
  }

  @AfterAll
  static void stop() {
    quorate.close();
  }

  private static void move(String key, String to) {
    quorate.atomically(transaction -> {
      transaction.in("east").add(key, -1);
      transaction.in(to).add(key, 1);
      return true;
    });
  }

  private static long number(KeyValue found) {
    return Long.parseLong(found.value().toString());
  }

  @Test
  void textOfAVersionReadsItsMomentUntilACompaction() {
    move("moment", "west");
    var version = ReadVersion.parse(quorate.readVersion("west", "east").toString());
    move("moment", "west");
    var reader = quorate.at(version);
    assertThat(reader.in("east").get("moment").map(ReadVersionIT::number)).contains(-1L);
    assertThat(reader.in("west").get("moment").map(ReadVersionIT::number)).contains(1L);
    assertThatThrownBy(() -> reader.get("moment")).hasMessageContaining("lacks group default");

    quorate.inGroup("west").maintenance().compact(version.revision("west") + 1, true);
    Awaitility.await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThatThrownBy(() -> reader.in("west").get("moment"))
                .hasMessageContaining("compacted"));
  }

  @Test
  void versionOfAnotherGroupOrClusterGivesNoData() {
    quorate.groups().create("replaced");
    var version = quorate.readVersion("replaced");
    var foreign = ReadVersion.parse(version.toString().replaceFirst("^[0-9a-f]+", "abc"));
    assertThatThrownBy(() -> quorate.at(foreign).in("replaced").get("key"))
        .hasMessageContaining("another cluster");
    quorate.groups().delete("replaced");
    quorate.groups().create("replaced");
    quorate.inGroup("replaced").put("key", "other data");
    assertThatThrownBy(() -> quorate.at(version).in("replaced").get("key"))
        .hasMessageContaining("has been replaced");
    var batches = new Batches();
    try (var _ = quorate.feed(Feed.of(KeyRange.prefix(""), version), batches)) {
      assertThat(batches.end.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join())
          .hasMessageContaining("has been replaced");
    }
    assertThatThrownBy(() -> quorate.readVersion("east", "nowhere"))
        .hasMessageContaining("there is no group \"nowhere\"");
  }

  @Test
  void functionThatOnlyReadsNeedsAtMostTwoRuns() {
    for (int from = 0; from < 10_500; from += 100) {
      var puts =
          IntStream.range(from, from + 100)
              .<Operation>mapToObj(i -> Put.of("many/" + i, ""))
              .toList();
      quorate.inGroup("east").transact(new Transaction(List.of(), puts, List.of()));
    }
    var many = KeyRange.prefix("many/");
    assertThat(
            quorate
                .at(quorate.readVersion("east"))
                .in("east")
                .scan(many)
                .map(KeyValue::key)
                .distinct()
                .count())
        .isEqualTo(10_500);
    int count = quorate.atomically(transaction -> transaction.in("east").get(many).size());
    assertThat(count).isEqualTo(10_500);

    assertThatThrownBy(() ->
            quorate.atomically(transaction -> {
              transaction
                  .in("east")
                  .put("count", String.valueOf(transaction.in("east").get(many).size()));
              return true;
            }))
        .as("a function that writes has the limit")
        .hasMessageContaining("at most 10000 keys");

    move("report", "west");
    var runs = new AtomicInteger();
    long sum =
        quorate.atomically(transaction -> {
          runs.incrementAndGet();
          long east = number(transaction.in("east").get("report").orElseThrow());
          move("report", "west");
          return east + number(transaction.in("west").get("report").orElseThrow());
        });
    assertThat(sum).isZero();
    assertThat(runs).hasValue(2);
  }

  /// Keeps the balances that a feed reports, and their sum at the end of each batch.
  private static final class Batches implements FeedListener {
    final Map<String, Long> balances = new ConcurrentHashMap<>();
    final List<Long> sums = new CopyOnWriteArrayList<>();
    final AtomicInteger events = new AtomicInteger();
    final CompletableFuture<QuorateException> end = new CompletableFuture<>();
    final AtomicReference<ReadVersion> position = new AtomicReference<>();

    @Override
    public void onEvents(String group, List<Event> changes) {
      changes.forEach(each -> balances.put(group, number(each.keyValue())));
      events.addAndGet(changes.size());
    }

    @Override
    public void onBatchEnd(ReadVersion version) {
      sums.add(balances.values().stream().mapToLong(Long::longValue).sum());
      position.set(version);
    }

    @Override
    public void onEnd(QuorateException failure) {
      end.complete(failure);
    }

    void awaitEvents(int count) {
      Awaitility.await().atMost(PATIENCE).until(() -> events.get() >= count);
      var now = quorate.readVersion("east");
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() ->
              position.get() != null && position.get().revision("east") == now.revision("east"));
      assertThat(events).hasValue(count);
      assertThat(sums).containsOnly(0L);
    }
  }

  @Test
  void feedHasWholeTransactionsResumesAndFindsNewGroups() {
    var range = KeyRange.prefix("fed");
    var batches = new Batches();
    var first = Feed.of(range, quorate.readVersion("east", "west")).every(Duration.ofMillis(20));
    try (var _ = quorate.feed(first, batches)) {
      IntStream.range(0, 30).forEach(_ -> move("fed", "west"));
      batches.awaitEvents(60);
    }
    move("fed", "west");
    var second = Feed.of(range, batches.position.get()).every(Duration.ofMillis(20));
    try (var _ = quorate.feed(second.groupsListedIn(KeyRange.prefix("shard/")), batches)) {
      batches.awaitEvents(62);
      quorate.groups().create("north");
      quorate.put("shard/north", "north");
      move("fed", "north");
      batches.awaitEvents(64);
    }
    assertThat(batches.end).isNotDone();
  }

  private static Cluster.Ran run(String... arguments) throws Exception {
    var all = new ArrayList<>(List.of(arguments));
    all.add("--endpoints=" + cluster.endpoints());
    return Cluster.run(Cluster.quorate(all.toArray(String[]::new)));
  }

  @Test
  void commandsReadAndFollowAVersion() throws Exception {
    move("typed", "west");
    var version = run("read-version", "east", "west").out().strip();
    move("typed", "west");
    assertThat(run("get", "typed", "--group=west", "--at=" + version).out().strip()).isEqualTo("1");
    assertThat(run("get", "typed", "--at=" + version).err()).contains("name one of east, west");
    assertThat(run("get", "typed", "--at=7").exit()).isEqualTo(2);

    var feed =
        new ProcessBuilder(
                Cluster.quorate(
                    "feed", "typed", "--after=" + version, "--endpoints=" + cluster.endpoints()))
            .start();
    try (var out = feed.inputReader()) {
      var lines = out.lines().limit(4).toList();
      assertThat(lines.getFirst()).isEqualTo("END " + version);
      assertThat(
              lines.subList(1, 3).stream()
                  .sorted()
                  .map(line -> line.replaceAll(" +PUT +[0-9]+ +", " ")))
          .containsExactly("east typed  -2", "west typed  2");
      assertThat(lines.getLast()).startsWith("END ");
    } finally {
      feed.destroyForcibly().waitFor();
    }
  }
}
