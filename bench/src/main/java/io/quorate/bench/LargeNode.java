package io.quorate.bench;

import io.grpc.Channel;
import io.quorate.api.CompactionRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.SnapshotRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;

/// One node with much data: its memory, its restart, and the latency of requests during a
/// compaction and a snapshot.
final class LargeNode {
  private static final int REST_SECONDS = 10;

  /// Gets and puts each keep this pace without waiting for answers, so that a stall shows in their
  /// percentile.
  private static final Duration PACE = Duration.ofMillis(10);

  private static final int PACED_IN_FLIGHT = 1_000;

  /// The amount of data.
  record Size(int keys, int valueBytes) {
    /// A value must fit a request of the default size.
    static final int MAX_VALUE_BYTES = 1_000_000;

    static final int MIN_VALUE_BYTES = 100;

    long bytes() {
      return (long) keys * valueBytes;
    }
  }

  private interface Task {
    void run() throws Exception;
  }

  private final Contender contender;
  private final Table table;
  private final Size size;
  private final Dataset data;

  LargeNode(Contender contender, Table table, Size size) {
    this.contender = contender;
    this.table = table;
    this.size = size;
    this.data = new Dataset(size.keys, size.valueBytes);
  }

  void measure() throws Exception {
    contender.awaitLeader();
    var channel = contender.channel(0);
    report("load: MB of values per second", size.bytes() / 1e6 / write(channel, size.keys));
    report("load: CPU seconds", cpuSeconds());
    write(channel, size.keys / 10); // leaves old versions for the compaction
    long revision = contender.status(0).getHeader().getRevision();
    during("rest", channel, () -> TimeUnit.SECONDS.sleep(REST_SECONDS));
    report("memory after the load: MB", residentMegabytes());
    report("data directory: MB", contender.diskBytes() / 1e6);
    var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    during("a compaction", channel, () -> KVGrpc.newBlockingStub(channel).compact(compaction));
    during("a snapshot", channel, () -> readSnapshot(channel));
    report("peak memory: MB", Usage.peakBytes(contender.pids()) / 1e6);
    restart();
  }

  /// @return seconds
  private double write(Channel channel, int keys) throws InterruptedException {
    return Batches.of(size.valueBytes).write(channel, keys, (_, count) -> data.putMany(count));
  }

  /// Measures a task, and the gets and puts that are sent while it runs.
  private void during(String name, Channel channel, Task task) throws Exception {
    var reads = new Dataset(size.keys, size.valueBytes);
    var generator = new Generator(channel, PACED_IN_FLIGHT, PACE);
    var isDone = new AtomicBoolean();
    double cpuBefore = cpuSeconds();
    try (var threads = Executors.newFixedThreadPool(2)) {
      IntPredicate goesOn = sent -> sent == 0 || !isDone.get();
      var gets = threads.submit(() -> generator.run(goesOn, _ -> reads.get()));
      var puts = threads.submit(() -> generator.run(goesOn, _ -> data.put()));
      long start = System.nanoTime();
      try {
        task.run();
      } finally {
        isDone.set(true);
      }
      report(name + ": seconds", secondsSince(start));
      report(name + ": CPU seconds", cpuSeconds() - cpuBefore);
      report("get during %s: p99 ms".formatted(name), gets.get().p99() / 1e3);
      report("put during %s: p99 ms".formatted(name), puts.get().p99() / 1e3);
    }
  }

  /// Receives a snapshot without storing it.
  private void readSnapshot(Channel channel) {
    var parts =
        MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
    long bytes = 0;
    while (parts.hasNext()) {
      bytes += parts.next().getBlob().size();
    }
    report("a snapshot: MB", bytes / 1e6);
  }

  private void restart() throws Exception {
    var restart = Restart.measure(contender, data);
    report("restart after SIGKILL: seconds until a get succeeds", restart.getSeconds());
    report("restart after SIGKILL: CPU seconds", restart.cpuSeconds());
    double firstCount = restart.countSeconds() - restart.getSeconds();
    report("first count of all keys after the restart: ms", firstCount * 1e3);
    long asked = System.nanoTime();
    new RangeReads(contender.channel(0), size.keys).count(size.keys);
    report("second count of all keys after the restart: ms", secondsSince(asked) * 1e3);
    TimeUnit.SECONDS.sleep(REST_SECONDS);
    report("memory after the restart: MB", residentMegabytes());
  }

  private double cpuSeconds() throws IOException {
    return Usage.of(contender.pids()).cpuMicros() / 1e6;
  }

  private double residentMegabytes() throws IOException {
    return Usage.of(contender.pids()).residentBytes() / 1e6;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void report(String row, double value) {
    table.report("one large node, " + row, contender.system, value);
  }
}
