package io.quorate.bench.scenes;

import static io.quorate.bench.load.Generator.during;
import static io.quorate.bench.report.Rows.Unit.MILLIS;
import static io.quorate.bench.report.Rows.Unit.P50;
import static io.quorate.bench.report.Rows.Unit.P99;
import static io.quorate.bench.report.Rows.Unit.RATE;

import io.quorate.bench.load.Batches;
import io.quorate.bench.load.Call;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.RangeReads;
import io.quorate.bench.load.Result;
import io.quorate.bench.load.RoundRobin;
import io.quorate.bench.load.WatchedKey;
import io.quorate.bench.load.WorkQueue;
import io.quorate.bench.report.Report;
import io.quorate.bench.report.Rows;
import io.quorate.bench.report.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The work of an application: it creates, updates, counts, lists and watches objects of some
/// kilobytes. All requests are spread over all nodes.
public final class Application implements Workload {
  /// The smallest number of keys that the workload accepts. With fewer keys, two updates of the
  /// same key could be in flight.
  public static final int MIN_KEYS = 1_000;

  private static final String CREATIONS = "creations by transaction, 64 in flight";
  private static final String UPDATES = "updates by transaction, 64 in flight";
  private static final String GETS = "random gets, 64 in flight";

  private static final String SINGLE_WRITES = "one write at a time";

  private static final int VALUE_BYTES = 3_000;
  private static final int IN_FLIGHT = 64;
  private static final int LIST = 1_000;
  private static final int MIN_REPEATS = 3;
  private static final Duration SLOW_PACE = Duration.ofMillis(20);

  /// The interval between the requests that are measured while a list runs. They keep this pace
  /// without waiting for answers, because a stall would otherwise delay only one request, and not
  /// show in the percentile.
  private static final Duration PACE_BESIDE_LIST = Duration.ofMillis(5);

  /// How many times longer than other measurements the gets during a list are measured. The longer
  /// time ensures that at least 20 gets lie above the p99.
  private static final int BESIDE_LIST_FACTOR = 5;

  private interface Step {
    void run() throws InterruptedException;
  }

  private final List<String> addresses;
  private final RoundRobin client;
  private final Duration time;
  private final Dataset data;
  private final Dataset warming;
  private final Dataset status = new Dataset("/status/", 1, VALUE_BYTES);
  private final RangeReads reads;
  private final SplittableRandom random = new SplittableRandom(42);
  private @Nullable WorkQueue queue;
  private int warmRounds;

  /// Connects to the nodes.
  ///
  /// @param time the duration of a row. Rows of single reads take half of it.
  public Application(List<String> addresses, int keys, Duration time) {
    this.addresses = addresses;
    this.client = new RoundRobin(addresses);
    this.time = time;
    this.data = new Dataset(keys, VALUE_BYTES);
    this.warming = new Dataset("/warm-up/", Math.max(MIN_KEYS, keys / 5), VALUE_BYTES);
    this.reads = new RangeReads(client, keys);
  }

  @Override
  public void measureNew(Rows rows) throws Exception {
    slowUpdates(rows);
    alwaysSwap(rows, CREATIONS, data.keys);
    alwaysSwap(rows, UPDATES, data.keys / 5 * 3);
    rows.measure(GETS, this::secondOfTwoRunsOfGets, RATE);
    remainingRows(rows);
  }

  @Override
  public void fill() throws InterruptedException {
    Batches.of(VALUE_BYTES).write(client, data.keys, (_, count) -> data.putMany(count));
  }

  /// Runs one lap of the warm-up, and returns its rates. Its writes go to other keys than the
  /// measured ones, because the faster system would otherwise have more old versions to skip in the
  /// measured reads.
  @Override
  public Map<String, Double> lap(Duration duration) throws InterruptedException {
    var queue = queue();
    var twentieth = duration.dividedBy(20);
    var rates = new LinkedHashMap<String, Double>();
    rates.put(UPDATES, send(IN_FLIGHT, twentieth.multipliedBy(4), warming::swap).perSecond());
    rates.put(SINGLE_WRITES, send(1, twentieth.multipliedBy(2), warming::swap).perSecond());
    rates.put(GETS, send(IN_FLIGHT, twentieth.multipliedBy(7), data::get).perSecond());
    repeat(
        twentieth.multipliedBy(2),
        () -> {
          reads.count(1 + random.nextInt(data.keys));
          reads.first();
          queue.oldest();
        });
    repeat(twentieth.multipliedBy(2), this::list);
    besideList(twentieth, data::get);
    besideList(twentieth, warming::swap);
    watchedKey(twentieth);
    return rates;
  }

  /// Measures the rows on a warm cluster. The keys that this creates have another prefix, so the
  /// reads find as many keys as on the new cluster.
  @Override
  public void measureWarm(Rows rows) throws Exception {
    int writes = data.keys / 5;
    var created = new Dataset("/created" + ++warmRounds + "/", writes, VALUE_BYTES);
    slowUpdates(rows);
    rows.measure(CREATIONS, () -> swap(created, writes), RATE);
    rows.measure(UPDATES, () -> swap(data, writes), RATE);
    rows.measure(GETS, () -> send(IN_FLIGHT, time, data::get), RATE);
    remainingRows(rows);
  }

  private void remainingRows(Rows rows) throws Exception {
    rangeReads(rows);
    oldestKey(rows);
    var longer = time.multipliedBy(BESIDE_LIST_FACTOR);
    rows.measure("get while another client lists", () -> besideList(longer, data::get), P50, P99);
    rows.measure(
        "update while another client lists",
        () -> besideList(longer.dividedBy(2), data::swap),
        P99);
    rows.measure(SINGLE_WRITES, () -> send(1, time, data::swap), P50);
    rows.measureMemory();
    rows.measure("a put reaches 1,000 watchers of its key", () -> watchedKey(time), MILLIS);
  }

  private void slowUpdates(Rows rows) throws Exception {
    var generator = new Generator(1, SLOW_PACE);
    rows.measure(
        "an update every 20 ms",
        () -> generator.call(client, during(time), _ -> status.swap()),
        P50,
        P99);
  }

  /// Writes `count` keys, and measures that if the row is selected. The keys are written in any
  /// case, because later rows read them.
  private void alwaysSwap(Rows rows, String name, int count) throws Exception {
    if (rows.isSelected(name, RATE)) {
      rows.measure(name, () -> swap(data, count), RATE);
    } else {
      swap(data, count);
    }
  }

  private Result swap(Dataset objects, int count) throws InterruptedException {
    return new Generator(IN_FLIGHT).call(client, sent -> sent < count, _ -> objects.swap());
  }

  private Result send(int inFlight, Duration duration, Supplier<Call<?, ?>> calls)
      throws InterruptedException {
    return new Generator(inFlight).call(client, during(duration), _ -> calls.get());
  }

  private Result secondOfTwoRunsOfGets() throws InterruptedException {
    var first = send(IN_FLIGHT, time, data::get);
    var second = send(IN_FLIGHT, time, data::get);
    return second.withCount(first.count() + second.count());
  }

  private void rangeReads(Rows rows) throws Exception {
    var half = time.dividedBy(2);
    rows.measure("count the keys", () -> repeat(half, () -> reads.count(data.keys)), MILLIS);
    for (int part = 1_000; part >= 1; part /= 10) {
      int size = data.keys / part;
      rows.measure(
          String.format(Locale.ROOT, "%s%,d keys", Report.COUNT_OF_RANGE, size),
          () -> repeat(time.dividedBy(6), () -> reads.count(size)),
          MILLIS);
    }
    rows.measure("first key (limit 1)", () -> repeat(half, reads::first), MILLIS);
    rows.measure("list 1,000 keys", () -> repeat(half, this::list), MILLIS);
    rows.measure(
        "list all in pages of 500",
        () -> repeat(time, () -> reads.listInPages(() -> false)),
        MILLIS);
  }

  private void list() {
    reads.list(random.nextInt(data.keys - LIST + 1), LIST);
  }

  private void oldestKey(Rows rows) throws Exception {
    var name =
        String.format(Locale.ROOT, "oldest key of a prefix with %,d deleted keys", deleted());
    if (rows.isSelected(name, MILLIS)) {
      var queue = queue();
      rows.measure(name, () -> repeat(time.dividedBy(2), queue::oldest), MILLIS);
    }
  }

  private int deleted() {
    return data.keys / 5 * 2;
  }

  private WorkQueue queue() {
    if (queue == null) {
      queue = new WorkQueue(client, deleted());
    }
    return queue;
  }

  /// Measures calls while lists run. The result has a count of 0, so that no CPU time per call is
  /// reported, because that figure would include the CPU time of the lists.
  private Result besideList(Duration duration, Supplier<Call<?, ?>> calls)
      throws InterruptedException {
    try (var other = new RoundRobin(addresses)) {
      var pages = new RangeReads(other, data.keys);
      var isDone = new AtomicBoolean();
      var lists =
          CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
              pages.listInPages(isDone::get);
            }
          });
      try {
        var generator = new Generator(IN_FLIGHT, PACE_BESIDE_LIST);
        return generator.call(client, during(duration), _ -> calls.get()).withCount(0);
      } finally {
        isDone.set(true);
        lists.join();
      }
    }
  }

  private Result watchedKey(Duration duration) throws InterruptedException {
    try (var key = new WatchedKey(client, VALUE_BYTES)) {
      return repeat(duration, key::put);
    }
  }

  /// Repeats a step for some time. The latencies leave out the first third of the repeats, which
  /// fill the caches.
  private static Result repeat(Duration duration, Step step) throws InterruptedException {
    var micros = new ArrayList<Long>();
    var goesOn = during(duration).or(done -> done < MIN_REPEATS);
    while (goesOn.test(micros.size())) {
      long start = System.nanoTime();
      step.run();
      micros.add((System.nanoTime() - start) / 1_000);
    }
    int count = micros.size();
    var counted = micros.stream().skip(count / 3).mapToLong(Long::longValue).toArray();
    var median = Table.median(Arrays.stream(counted).asDoubleStream().boxed().toList());
    var result = Result.of(counted, Arrays.stream(counted).sum() / 1e6);
    return new Result(count, result.perSecond(), Math.round(median), result.p99());
  }

  @Override
  public void close() {
    client.close();
  }
}
