package io.quorate.bench.micro;

import io.quorate.api.CompactionRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.Worker;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/// Measures how a store applies puts, including the encoded response, with an engine on the heap.
/// This includes the lookup of the previous version, but not the flush of the memtable, which a
/// node does on another thread.
public class StoreBenchmark extends Micro {
  private static final int BATCHES = 256;

  /// The number of revisions between compactions. Without compactions, the heap would grow.
  private static final int KEPT = 1 << 16;

  /// The number of distinct keys. With 1, all puts have the same key; otherwise each put has a
  /// random key.
  @Param({"1", "100000"})
  public int keys;

  /// A worker that queues its tasks, and runs them on the benchmark's thread when `work` is called.
  private static final class Later implements Worker {
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();

    @Override
    public void run(Runnable task, Runnable then) {
      queue.addLast(task);
      queue.addLast(then);
    }

    void work() {
      while (!queue.isEmpty()) {
        queue.removeFirst().run();
      }
    }
  }

  private final Later storage = new Later();
  private final Later reader = new Later();
  private final KvStore store =
      KvStore.open(new StorePorts(new HeapEngines(), storage, reader), StoreLimits.DEFAULT, "1");
  private List<List<Bytes>> batches = List.of();
  private long index;
  private long compactAt = KEPT;

  @Setup
  public void fill() {
    var random = new Random(1);
    for (int first = 0; first < keys; first += Puts.BATCH) {
      int from = first;
      entry(Puts.commands(i -> (from + i) % keys));
      flush();
    }
    batches =
        Stream.generate(() -> Puts.commands(i -> random.nextInt(keys))).limit(BATCHES).toList();
  }

  @Setup(Level.Invocation)
  public void flush() {
    if (store.revision() > compactAt) {
      var request = CompactionRequest.newBuilder().setRevision(store.revision() - 1).build();
      entry(
          List.of(
              Command.of(CompactionCommands.COMPACT, Bytes.of(request.toByteArray())).encode()));
      compactAt = store.revision() + KEPT;
    }
    store.flush();
    storage.work();
  }

  private void entry(List<Bytes> commands) {
    awaitReady(commands);
    commands.forEach(command -> store.apply(command, true));
    store.onEntryApplied(new Point(++index, 1), () -> Bytes.EMPTY);
  }

  private void awaitReady(List<Bytes> commands) {
    while (!store.isReady(commands, true, () -> {})) {
      reader.work();
    }
  }

  @Benchmark
  @OperationsPerInvocation(Puts.BATCH)
  public void put(Blackhole hole) {
    var commands = batches.get((int) (index % BATCHES));
    awaitReady(commands);
    for (var command : commands) {
      Outcome outcome = store.apply(command, true);
      hole.consume(outcome);
    }
    store.onEntryApplied(new Point(++index, 1), () -> Bytes.EMPTY);
  }
}
