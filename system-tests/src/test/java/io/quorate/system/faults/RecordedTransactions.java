package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.quorate.client.Event;
import io.quorate.client.Feed;
import io.quorate.client.FeedListener;
import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import io.quorate.client.SoftwareTransaction;
import io.quorate.node.settings.Protocols;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// Clients that run random transactions on a few keys of three groups, and record what they see.
/// They check nothing: `compat/etcd/judge/transactions.go` does that, and describes the records.
///
/// A transaction chooses its reads and its writes independently. If it wrote all that it has read,
/// as a transfer does, it would need no shared locks.
final class RecordedTransactions implements AutoCloseable {
  static final List<String> GROUPS = List.of("a", "b", "c");

  /// The number of keys in each group. It must be at most ten, so that no key is a prefix of
  /// another.
  private static final int KEYS = 8;

  private static final int WRITERS = 5;

  /// The amount of each addition. It exceeds all values that are put, so a sum equals none of them.
  private static final int ADDED = 1_000_000;

  private static final String ALL_KEYS = "k";

  /// Only the two crossing writers use this key, so they abort no other transaction.
  private static final String CROSSED_KEY = "x";

  enum Outcome {
    COMMITTED,
    ABORTED,
    UNKNOWN
  }

  record Attempt(
      int client,
      long begin,
      long end,
      Map<String, Map<String, String>> reads,
      List<Page> pages,
      List<String> cleared,
      Map<String, String> writes,
      Map<String, Integer> added,
      Outcome outcome) {}

  record Page(String prefix, int limit, boolean descending, Map<String, String> found) {}

  private final long start = System.nanoTime();
  private final Queue<Attempt> history = new ConcurrentLinkedQueue<>();
  private final AtomicInteger values = new AtomicInteger();
  private final AtomicInteger writingCommits = new AtomicInteger();
  private final List<Caller> callers = new ArrayList<>();
  private final List<Future<?>> running = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger batches = new AtomicInteger();
  private final ReadVersion empty;
  private volatile @Nullable QuorateException feedFailure;
  private volatile boolean isStopping;
  private volatile boolean isReadOnly;

  /// Starts writers that call any node, of which every second one accepts early answers, a reader
  /// at each node, and a feed. Two further writers cross: each reads the key that the other one
  /// writes. Random transactions meet in that way too rarely to show a write skew in each run.
  RecordedTransactions(Cluster cluster, Random random) {
    try (var client = cluster.connect()) {
      empty = client.within(PATIENCE).readVersion(GROUPS);
    }
    for (int i = 0; i < WRITERS; i++) {
      var client = cluster.connect();
      var writer = add(i % 2 == 0 ? client.committingEarly() : client, random);
      repeat(writer::runAny);
    }
    // The slow writer has its read checked in b, and then waits for the vote of c. Only its shared
    // lock keeps the fast writer from committing in that time.
    var slow = add(cluster.connect(), random);
    repeat(() -> slow.cross("b", List.of("a", "c")));
    var fast = add(cluster.connect(), random);
    repeat(() -> fast.cross("a", List.of("b")));
    for (var endpoint : cluster.runningEndpoints()) {
      var reader = add(QuorateClient.builder().endpoints(List.of(endpoint)).build(), random);
      repeat(() -> reader.record(reader::read));
    }
    add(cluster.connect(), random).follow();
  }

  /// Creates the groups, each with another protocol.
  ///
  /// @param delays the delay of each group's local reads in milliseconds, or 0
  static void createGroups(Cluster cluster, List<Integer> delays, Random random) {
    var protocols = new ArrayList<>(Protocols.names());
    Collections.shuffle(protocols, random);
    try (var client = cluster.connect()) {
      for (int i = 0; i < delays.size(); i++) {
        var options = GroupOptions.NONE.localReads(Duration.ofMillis(delays.get(i)));
        client.groups().create(GROUPS.get(i), protocols.get(i), options);
      }
    }
  }

  private Caller add(QuorateClient client, Random random) {
    callers.add(new Caller(callers.size(), client, new Random(random.nextLong())));
    return callers.getLast();
  }

  private void repeat(Runnable action) {
    running.add(
        threads.submit(() -> {
          while (!isStopping) {
            action.run();
            Thread.sleep(20);
          }
          return null;
        }));
  }

  /// Waits until this many more transactions across groups have written.
  void awaitCommits(int count) {
    int target = writingCommits.get() + count;
    while (writingCommits.get() < target) {
      int before = writingCommits.get();
      Awaitility.await("a commit").atMost(PATIENCE).until(() -> writingCommits.get() > before);
    }
  }

  /// Lets all clients only read while an action runs.
  void withoutWrites(Runnable action) {
    isReadOnly = true;
    action.run();
    isReadOnly = false;
  }

  /// Stops the clients, reads all keys so that a lost write shows, and saves the history.
  void finish(Path file)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    isStopping = true;
    for (var each : running) {
      each.get(PATIENCE_SECONDS, SECONDS);
    }
    var last = callers.getFirst();
    Awaitility.await("the last read").atMost(PATIENCE).until(() -> last.record(last::readAll));
    Awaitility.await("a batch of the feed").atMost(PATIENCE).until(() -> batches.get() > 0);
    assertThat(feedFailure).isNull();
    Files.writeString(file, new Gson().toJson(history));
  }

  @Override
  public void close() {
    isStopping = true;
    threads.shutdownNow();
    callers.forEach(each -> each.client.close());
  }

  private final class Caller {
    private final int id;
    private final QuorateClient client;
    private final Random random;
    private final Map<String, Map<String, String>> reads = new TreeMap<>();
    private final List<Page> pages = new ArrayList<>();
    private final List<String> cleared = new ArrayList<>();
    private final Map<String, String> writes = new TreeMap<>();
    private final Map<String, Integer> added = new TreeMap<>();

    Caller(int id, QuorateClient client, Random random) {
      this.id = id;
      this.client = client;
      this.random = random;
    }

    void runAny() {
      switch (isReadOnly ? 0 : random.nextInt(16)) {
        case 0 -> record(this::readAll);
        case 1, 2, 3 -> record(this::put);
        case 4 -> record(this::updateUntilCommitted);
        default -> writingCommits.addAndGet(record(this::updateOnce) ? 1 : 0);
      }
    }

    void cross(String readGroup, List<String> writtenGroups) {
      if (isReadOnly) {
        return;
      }
      record(() -> {
        var transaction = client.begin();
        read(transaction, readGroup, CROSSED_KEY);
        for (var group : writtenGroups) {
          transaction.in(group).put(CROSSED_KEY, noteNewValue(group, CROSSED_KEY));
        }
        return transaction.commit();
      });
    }

    /// @param transaction returns whether it was committed, and so does this method
    boolean record(BooleanSupplier transaction) {
      forget();
      long begin = System.nanoTime() - start;
      Outcome outcome;
      try {
        outcome = transaction.getAsBoolean() ? Outcome.COMMITTED : Outcome.ABORTED;
      } catch (QuorateException.Refused e) {
        outcome = Outcome.ABORTED;
      } catch (QuorateException.Unknown e) {
        outcome = Outcome.UNKNOWN;
      }
      long end = System.nanoTime() - start;
      history.add(attempt(begin, end, outcome));
      return outcome == Outcome.COMMITTED;
    }

    private Attempt attempt(long begin, long end, Outcome outcome) {
      return new Attempt(
          id,
          begin,
          end,
          Map.copyOf(reads),
          List.copyOf(pages),
          List.copyOf(cleared),
          Map.copyOf(writes),
          Map.copyOf(added),
          outcome);
    }

    /// Follows all groups, which must be empty. The state at the end of a batch is recorded as a
    /// read that has begun with the end of the batch before.
    void follow() {
      var state = new TreeMap<String, String>();
      var listener =
          new FeedListener() {
            private long begin = System.nanoTime() - start;

            @Override
            public void onEvents(String group, List<Event> events) {
              for (var each : events) {
                var value =
                    each.kind() == Event.Kind.PUT ? each.keyValue().value().toString() : null;
                state.compute(group + "/" + each.keyValue().key(), (_, _) -> value);
              }
            }

            @Override
            public void onBatchEnd(ReadVersion version) {
              long end = System.nanoTime() - start;
              reads.put("", Map.copyOf(state));
              history.add(attempt(begin, end, Outcome.COMMITTED));
              batches.incrementAndGet();
              begin = end;
            }

            @Override
            public void onEnd(QuorateException failure) {
              feedFailure = failure;
            }
          };
      client.feed(Feed.of(KeyRange.prefix(""), empty).every(Duration.ofMillis(500)), listener);
    }

    boolean read() {
      return random.nextInt(8) == 0 ? readAtVersion() : get();
    }

    private boolean readAtVersion() {
      var groups = Stream.of(anyGroup(), anyGroup()).distinct().toList();
      var reader = client.at(client.readVersion(groups));
      groups.forEach(
          group -> noteRead(group, ALL_KEYS, reader.in(group).scan(rangeOf(ALL_KEYS)).toList()));
      return true;
    }

    private void forget() {
      pages.clear();
      cleared.clear();
      added.clear();
      reads.clear();
      writes.clear();
    }

    private boolean get() {
      var group = anyGroup();
      var prefix = anyPrefix();
      noteRead(group, prefix, client.inGroup(group).get(Query.of(rangeOf(prefix))).keyValues());
      return true;
    }

    private boolean put() {
      var group = anyGroup();
      var key = anyKey();
      client.inGroup(group).put(key, noteNewValue(group, key));
      return true;
    }

    boolean readAll() {
      var transaction = client.begin();
      GROUPS.forEach(group -> read(transaction, group, ALL_KEYS));
      return transaction.commit();
    }

    private boolean updateOnce() {
      var transaction = client.begin();
      update(transaction);
      return transaction.commit();
    }

    /// After some conflicts, the client reserves keys. Only its last attempt is recorded.
    private boolean updateUntilCommitted() {
      long seed = random.nextLong();
      return client.atomically(transaction -> {
        forget();
        random.setSeed(seed); // each attempt uses the same keys
        update(transaction);
        return true;
      });
    }

    /// Reads in one group and writes in another. A further read and write may be in any group.
    private void update(SoftwareTransaction transaction) {
      var groups = new ArrayList<>(GROUPS);
      Collections.shuffle(groups, random);
      if (random.nextInt(5) == 0) {
        readPage(transaction, groups.getFirst());
      } else {
        read(transaction, groups.getFirst(), anyPrefix());
      }
      if (random.nextInt(3) == 0) {
        read(transaction, anyGroup(), anyKey());
      }
      if (random.nextInt(20) == 0) {
        cleared.add(groups.get(1) + "/" + ALL_KEYS);
        transaction.in(groups.get(1)).delete(rangeOf(ALL_KEYS));
      }
      write(transaction, groups.getLast());
      if (random.nextInt(3) > 0) {
        write(transaction, anyGroup());
      }
      if (random.nextInt(4) == 0) {
        var group = anyGroup();
        var key = anyKey();
        added.put(group + "/" + key, ADDED);
        transaction.in(group).add(key, ADDED);
      }
    }

    private void readPage(SoftwareTransaction transaction, String group) {
      int limit = 1 + random.nextInt(3);
      boolean isDescending = random.nextBoolean();
      var query = Query.of(rangeOf(ALL_KEYS)).limit(limit).sorted(Query.Sort.KEY, isDescending);
      pages.add(
          new Page(
              group + "/" + ALL_KEYS,
              limit,
              isDescending,
              valuesOf(group, transaction.in(group).get(query))));
    }

    private void read(SoftwareTransaction transaction, String group, String prefix) {
      noteRead(group, prefix, transaction.in(group).get(rangeOf(prefix)));
    }

    private void write(SoftwareTransaction transaction, String group) {
      var key = anyKey();
      if (random.nextInt(5) == 0) {
        writes.put(group + "/" + key, "");
        transaction.in(group).delete(key);
      } else {
        transaction.in(group).put(key, noteNewValue(group, key));
      }
    }

    private void noteRead(String group, String prefix, List<KeyValue> keyValues) {
      reads.put(group + "/" + prefix, valuesOf(group, keyValues));
    }

    private static Map<String, String> valuesOf(String group, List<KeyValue> keyValues) {
      var found = new TreeMap<String, String>();
      keyValues.forEach(each -> found.put(group + "/" + each.key(), each.value().toString()));
      return found;
    }

    private String noteNewValue(String group, String key) {
      var value = String.valueOf(values.incrementAndGet());
      writes.put(group + "/" + key, value);
      return value;
    }

    private String anyGroup() {
      return GROUPS.get(random.nextInt(GROUPS.size()));
    }

    private String anyKey() {
      return ALL_KEYS + random.nextInt(KEYS);
    }

    private String anyPrefix() {
      return random.nextInt(4) == 0 ? ALL_KEYS : anyKey();
    }

    private static KeyRange rangeOf(String prefix) {
      return prefix.equals(ALL_KEYS) ? KeyRange.prefix(prefix) : KeyRange.single(prefix);
    }
  }
}
