package io.quorate.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The work of an application on a new cluster: it creates, updates, counts, lists and watches
/// objects of some kilobytes. All requests are spread over all nodes.
final class Application {
  /// With fewer keys, two updates of a key could be in flight.
  static final int MIN_KEYS = 1_000;

  /// Starts the names of the rows that show how a count depends on the size of its range.
  static final String COUNT_OF_RANGE = "count a range of ";

  /// Ends the names of the rows with the CPU time of all nodes.
  static final String CPU = ": CPU \u00b5s each";

  private static final int VALUE_BYTES = 3_000;
  private static final int IN_FLIGHT = 64;
  private static final int LIST = 1_000;
  private static final int MIN_REPEATS = 3;
  private static final Duration SLOW_PACE = Duration.ofMillis(20);

  /// Requests beside a list keep their pace without waiting for answers. Otherwise a stall would
  /// delay only one request, and not show in the percentile.
  private static final Duration PACE_BESIDE_LIST = Duration.ofMillis(5);

  private interface Step {
    void run() throws InterruptedException;
  }

  /// @param value in the unit of the row
  /// @param operations the number among which the CPU time is divided
  private record Measured(double value, long operations) {}

  private final Contender contender;
  private final RoundRobin client;
  private final Table table;
  private final Pattern rows;
  private final Duration time;
  private final Dataset data;

  /// @param rows selects the rows whose names contain a match
  /// @param time duration of a row. Rows of single reads take half of it.
  Application(
      Contender contender, RoundRobin client, Table table, Pattern rows, int keys, Duration time) {
    this.contender = contender;
    this.client = client;
    this.table = table;
    this.rows = rows;
    this.time = time;
    this.data = new Dataset(keys, VALUE_BYTES);
  }

  void measure() throws Exception {
    row("an update every 20 ms on a new cluster", "p50 ms", this::slowUpdates);
    swaps("creations by transaction, 64 in flight", data.keys);
    swaps("updates by transaction, 64 in flight", data.keys / 5 * 3);
    row("random gets, 64 in flight", "per second", this::randomGets);
    rangeReads();
    oldestKey();
    row("get while another client lists", "p99 ms", () -> besideList(data::get));
    row("update while another client lists", "p99 ms", () -> besideList(data::swap));
    var memory = "memory of three nodes: MB";
    if (rows.matcher(memory).find()) {
      table.report(memory, contender.system, Usage.of(contender.pids()).residentBytes() / 1e6);
    }
    row("a put reaches 1,000 watchers of its key", "ms", this::watchedKey);
  }

  private Measured slowUpdates() throws InterruptedException {
    var one = new Dataset("/status/", 1, VALUE_BYTES);
    var result = new Generator(client, 1, SLOW_PACE).run(Generator.during(time), _ -> one.swap());
    return new Measured(result.p50() / 1e3, result.count());
  }

  /// Writes the keys even if the row is not selected, because the later rows read them.
  private void swaps(String name, int count) throws Exception {
    Callable<Measured> swaps =
        () -> rate(new Generator(client, IN_FLIGHT).run(sent -> sent < count, _ -> data.swap()));
    if (!row(name, "per second", swaps)) {
      swaps.call();
    }
  }

  private Measured randomGets() throws InterruptedException {
    var generator = new Generator(client, IN_FLIGHT);
    var warmUp = generator.run(Generator.during(time), _ -> data.get());
    var result = generator.run(Generator.during(time), _ -> data.get());
    return new Measured(result.perSecond(), warmUp.count() + result.count());
  }

  private static Measured rate(Load.Result result) {
    return new Measured(result.perSecond(), result.count());
  }

  private void rangeReads() throws Exception {
    var reads = new RangeReads(client, data.keys);
    var half = time.dividedBy(2);
    row("count the keys", "ms", () -> repeat(half, () -> reads.count(data.keys)));
    for (int part = 1_000; part >= 1; part /= 10) {
      int size = data.keys / part;
      row(
          String.format(Locale.ROOT, "%s%,d keys", COUNT_OF_RANGE, size),
          "ms",
          () -> repeat(time.dividedBy(6), () -> reads.count(size)));
    }
    row("first key (limit 1)", "ms", () -> repeat(half, reads::first));
    var random = new SplittableRandom(42);
    row(
        "list 1,000 keys",
        "ms",
        () -> repeat(half, () -> reads.list(random.nextInt(data.keys - LIST + 1), LIST)));
    row("list all in pages of 500", "ms", () -> repeat(time, () -> reads.listInPages(() -> false)));
  }

  private void oldestKey() throws Exception {
    int deleted = data.keys / 5 * 2;
    var name = String.format(Locale.ROOT, "oldest key of a prefix with %,d deleted keys", deleted);
    if (isSelected(name, "ms")) {
      var queue = new WorkQueue(client, deleted);
      row(name, "ms", () -> repeat(time.dividedBy(2), queue::oldest));
    }
  }

  /// The CPU time of the lists would count as that of the calls, so this reports no operations.
  private Measured besideList(Supplier<Generator.Call<?, ?>> calls) throws InterruptedException {
    try (var other = new RoundRobin(contender.addresses())) {
      var reads = new RangeReads(other, data.keys);
      var isDone = new AtomicBoolean();
      var lists =
          CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
              reads.listInPages(isDone::get);
            }
          });
      try {
        var generator = new Generator(client, IN_FLIGHT, PACE_BESIDE_LIST);
        return new Measured(generator.run(Generator.during(time), _ -> calls.get()).p99() / 1e3, 0);
      } finally {
        isDone.set(true);
        lists.join();
      }
    }
  }

  private Measured watchedKey() throws InterruptedException {
    try (var key = new WatchedKey(client, VALUE_BYTES)) {
      return repeat(time, key::put);
    }
  }

  /// Repeats a step for some time. The result is its median duration in milliseconds, without the
  /// first third of the repeats, which are the warm-up.
  private static Measured repeat(Duration time, Step step) throws InterruptedException {
    var millis = new ArrayList<Double>();
    var goesOn = Generator.during(time).or(done -> done < MIN_REPEATS);
    while (goesOn.test(millis.size())) {
      long start = System.nanoTime();
      step.run();
      millis.add((System.nanoTime() - start) / 1e6);
    }
    int count = millis.size();
    return new Measured(Table.median(millis.subList(count / 3, count)), count);
  }

  private boolean isSelected(String name, String unit) {
    return rows.matcher(name + ": " + unit).find();
  }

  /// @return whether the row is selected
  private boolean row(String name, String unit, Callable<Measured> measurement) throws Exception {
    if (!isSelected(name, unit)) {
      return false;
    }
    long before = cpuMicros();
    var measured = measurement.call();
    double used = (double) (cpuMicros() - before);
    table.report(name + ": " + unit, contender.system, measured.value);
    if (measured.operations > 0) {
      table.add(name + CPU, contender.system, used / measured.operations);
    }
    return true;
  }

  private long cpuMicros() throws IOException {
    return Usage.of(contender.pids()).cpuMicros();
  }
}
