package io.quorate.services.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.Worker;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// A real store and its hub. The test decides when workers and timers run.
final class WatchedStore {
  /// The size of every value that this class puts.
  static final int VALUE_BYTES = 100;

  /// Runs tasks on request.
  static final class Tasks implements Worker {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    int done;

    @Override
    public void run(Runnable task, Runnable then) {
      waiting.add(() -> {
        task.run();
        done++;
        then.run();
      });
    }

    boolean runNext() {
      var next = waiting.poll();
      if (next != null) {
        next.run();
      }
      return next != null;
    }
  }

  /// What the groups of a node share.
  static final class Host implements Timers {
    private record Timer(long time, Runnable action) implements Comparable<Timer> {
      @Override
      public int compareTo(Timer other) {
        return Long.compare(time, other.time);
      }
    }

    final Tasks storage = new Tasks();
    final Tasks reader = new Tasks();
    final ReplayTurns turns = new ReplayTurns(this);
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private long now;

    @Override
    public void after(long delayNanos, Runnable action) {
      timers.add(new Timer(now + delayNanos, action));
    }

    /// Advances the clock and runs the timers that are due, without running any worker.
    void passSeconds(long seconds) {
      long end = now + TimeUnit.SECONDS.toNanos(seconds);
      while (!timers.isEmpty() && timers.element().time <= end) {
        var timer = timers.remove();
        now = timer.time;
        timer.action.run();
      }
      now = end;
    }

    void finishWrites() {
      while (storage.runNext()) {
        // Runs all flushes, slices and purges.
      }
    }

    void runUntil(BooleanSupplier condition) {
      while (!condition.getAsBoolean()) {
        if (!storage.runNext() && !reader.runNext()) {
          throw new AssertionError("all work is done, and the condition does not hold");
        }
      }
    }

    void settle() {
      runUntil(() -> storage.waiting.isEmpty() && reader.waiting.isEmpty());
    }
  }

  /// The client of one watch, with previous values.
  final class Client implements EventSink {
    final List<String> seen = new ArrayList<>();
    final Watcher watcher;
    boolean isPaused;
    long compacted;

    private Client(String prefix, long from) {
      var keys = KeyRange.of(Bytes.utf8(prefix), Bytes.utf8(endOf(prefix)));
      watcher = hub.watch(new Watcher.Filter(keys, true, true, true), from, this);
    }

    void resume() {
      isPaused = false;
      hub.onReady(List.of(watcher));
    }

    @Override
    public boolean isReady() {
      return !isPaused;
    }

    @Override
    public void onEvents(Watcher its, List<Event> events, long revision) {
      for (var event : events) {
        var kind = event.isDelete() ? "delete " : "put ";
        seen.add(kind + event.key().toUtf8() + (event.previousValueBytes() > 0 ? " again" : ""));
      }
    }

    @Override
    public void onCompacted(Watcher its, long revision) {
      compacted = revision;
    }
  }

  final KvStore store;
  final WatchHub hub;
  private final Host host;
  private long index;

  /// @param maxRevisionBytes the room for the events of one revision
  WatchedStore(Host host, long maxRevisionBytes) {
    this.host = host;
    var ports = new StorePorts(new HeapEngines(), host.storage, host.reader);
    store = KvStore.open(ports, StoreLimits.DEFAULT, "1");
    hub = new WatchHub(store, host.turns, maxRevisionBytes);
    // Large deletes are written in slices only at a recent feature level.
    var node =
        new NodeEntry(1, NodeEntry.NO_DISK, "", List.of(), List.of(), "", FeatureLevel.UNDERSTOOD);
    apply(Command.of(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(List.of(node))));
    apply(Command.ofNumber(DirectoryCommands.RAISE_LEVEL, FeatureLevel.UNDERSTOOD));
  }

  Client watch(String prefix) {
    return watch(prefix, 0);
  }

  Client watch(String prefix, long from) {
    return new Client(prefix, from);
  }

  private void apply(Command command) {
    var encoded = command.encode();
    var isWoken = new AtomicBoolean();
    while (!store.isReady(List.of(encoded), false, () -> isWoken.set(true))) {
      host.runUntil(() -> isWoken.getAndSet(false));
    }
    store.apply(encoded, false);
    store.onEntryApplied(new Point(++index, 1), () -> Bytes.EMPTY);
  }

  private void apply(CommandType type, MessageLite request) {
    apply(Command.of(type, Bytes.of(request.toByteArray())));
  }

  private static PutRequest putOf(String key) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
        .build();
  }

  /// Puts a key without ending the turn of the node loop, so synced watchers have not got the event
  /// yet.
  void put(String key) {
    apply(KeyCommands.PUT, putOf(key));
  }

  /// Puts keys with a prefix.
  ///
  /// @param count a multiple of 1,000
  /// @return the events of their deletion
  List<String> fill(String prefix, int count) {
    var deletes = new ArrayList<String>();
    while (deletes.size() < count) {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < 1_000; i++) {
        var key = prefix + (100_000 + deletes.size());
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key)));
        deletes.add("delete " + key + " again");
      }
      apply(KeyCommands.TXN, txn.build());
    }
    host.settle();
    return deletes;
  }

  void delete(String prefix) {
    apply(
        KeyCommands.DELETE_RANGE,
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(ByteString.copyFromUtf8(endOf(prefix)))
            .build());
  }

  /// Compacts up to the newest revision.
  void compact() {
    apply(
        CompactionCommands.COMPACT,
        CompactionRequest.newBuilder().setRevision(store.revision()).build());
  }

  private static String endOf(String prefix) {
    return prefix + "~";
  }
}
