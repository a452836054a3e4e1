package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.gson.Gson;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SoftwareTransaction;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.awaitility.Awaitility;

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
      Map<String, String> writes,
      Outcome outcome) {}

  private final long start = System.nanoTime();
  private final Queue<Attempt> history = new ConcurrentLinkedQueue<>();
  private final AtomicInteger values = new AtomicInteger();
  private final AtomicInteger writingCommits = new AtomicInteger();
  private final List<Caller> callers = new ArrayList<>();
  private final List<Future<?>> running = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean isStopping;
  private volatile boolean isReadOnly;

  /// Starts writers that call any node, and a reader at each node. Two further writers cross: each
  /// reads the key that the other one writes. Random transactions meet in that way too rarely to
  /// show a write skew in each run.
  RecordedTransactions(Cluster cluster, Random random) {
    for (int i = 0; i < WRITERS; i++) {
      var writer = add(cluster.connect(), random);
      repeat(writer::runAny);
    }
    // The slow writer has its read checked in b, and then waits for c before the coordinator a
    // decides. Only its shared lock keeps the fast writer from committing in that time.
    var slow = add(cluster.connect(), random);
    repeat(() -> slow.cross("b", List.of("a", "c")));
    var fast = add(cluster.connect(), random);
    repeat(() -> fast.cross("a", List.of("b")));
    for (var endpoint : cluster.runningEndpoints()) {
      var reader = add(QuorateClient.builder().endpoints(List.of(endpoint)).build(), random);
      repeat(() -> reader.record(reader::get));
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
    private final Map<String, String> writes = new TreeMap<>();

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
      history.add(new Attempt(id, begin, end, Map.copyOf(reads), Map.copyOf(writes), outcome));
      return outcome == Outcome.COMMITTED;
    }

    private void forget() {
      reads.clear();
      writes.clear();
    }

    boolean get() {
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
      read(transaction, groups.getFirst(), anyPrefix());
      if (random.nextInt(3) == 0) {
        read(transaction, anyGroup(), anyKey());
      }
      write(transaction, groups.getLast());
      if (random.nextInt(3) > 0) {
        write(transaction, anyGroup());
      }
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
      var found = new TreeMap<String, String>();
      keyValues.forEach(each -> found.put(group + "/" + each.key(), each.value().toString()));
      reads.put(group + "/" + prefix, found);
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
