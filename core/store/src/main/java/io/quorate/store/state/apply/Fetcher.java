package io.quorate.store.state.apply;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.storage.Layers;
import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.spans.Spans;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Reads keys from the engine that are neither in the memtables nor in the cache, and adds them to
/// the cache. Requests that arrive during a read are combined into the next one.
///
/// It reads the engine's latest state, which is current for every key that is not in the memtables.
/// All groups share the worker that does these reads, so it reads in short steps.
public final class Fetcher {
  /// The most requests that are combined into one read.
  private static final int MAX_BATCH = 64;

  /// The maximum total size of the values that a fetch holds in memory at a time. Values beyond
  /// this limit are read only when they are needed.
  private static final long VALUE_BYTES = 8 << 20;

  /// The number of single keys that one step of a fetch reads from the engine.
  private static final int STEP_KEYS = 1024;

  private record Fetch(ReadSet readSet, Runnable then) {}

  /// A key to read from the engine, with or without its value.
  ///
  /// @param cached the live version, or a delete; null if the cache does not know the key
  private record KeyToFetch(Bytes key, boolean withValue, @Nullable Version cached) {}

  private final SharedEngine engine;
  private final Worker reader;
  private final LiveKeyCache cache;
  private final Spans spans;
  private final int readAheadKeys;
  private final ArrayDeque<Fetch> waiting = new ArrayDeque<>();

  /// The actions to run when the current read is done; null if no read is in progress.
  private @Nullable List<Runnable> callbacks;

  /// Creates a fetcher that reads on the worker `reader`.
  ///
  /// @param readAheadKeys how many keys of a command or lease are read ahead, counted as in
  ///   [ScanBudget]. The cache does not hold ranges, so reading ahead only warms the engine's own
  ///   cache
  public Fetcher(Layers layers, Worker reader, int readAheadKeys) {
    this.engine = layers.engine();
    this.reader = reader;
    this.cache = layers.cache();
    this.spans = layers.spans();
    this.readAheadKeys = readAheadKeys;
  }

  /// Fetches data, then runs an action on the loop. The data is probably in memory then, but there
  /// is no guarantee.
  public void fetch(ReadSet readSet, Runnable then) {
    waiting.addLast(new Fetch(readSet, then));
    fetchNext();
  }

  /// Whether a read is in progress.
  boolean isBusy() {
    return callbacks != null;
  }

  /// Runs an action on the loop once everything requested so far was fetched. A read has to be in
  /// progress.
  void whenFetched(Runnable then) {
    if (!waiting.isEmpty()) {
      var last = waiting.removeLast();
      waiting.addLast(
          new Fetch(
              last.readSet,
              () -> {
                last.then.run();
                then.run();
              }));
    } else if (callbacks != null) {
      callbacks.add(then);
    } else {
      throw new IllegalStateException("no read is in progress");
    }
  }

  private void fetchNext() {
    if (callbacks != null || waiting.isEmpty()) {
      return;
    }
    var onFetched = new ArrayList<Runnable>();
    callbacks = onFetched;
    var values = new LinkedHashMap<Bytes, Boolean>();
    var read = new Read();
    while (!waiting.isEmpty() && onFetched.size() < MAX_BATCH) {
      var fetch = waiting.removeFirst();
      onFetched.add(fetch.then);
      fetch.readSet.leases().forEach(lease -> read.scans.add(from -> readAhead(from, lease)));
      addRanges(fetch.readSet, read);
      fetch
          .readSet
          .keys()
          .forEach((key, withValue) -> values.merge(key, withValue, Boolean::logicalOr));
    }

    values.forEach((key, withValue) -> {
      cache.onFetchStart(key);
      read.keys.add(new KeyToFetch(key, withValue, cache.version(key)));
    });
    proceed(read, onFetched);
  }

  /// All ranges of a command share one budget for reading ahead. A command that exceeds the budget
  /// is prepared on a worker anyway, so reading its remaining ranges here would only keep the short
  /// reads of all groups waiting.
  private void addRanges(ReadSet readSet, Read read) {
    var used = new long[readSet.ranges().isEmpty() ? 0 : readSet.commands()];
    for (var range : readSet.ranges()) {
      read.scans.add(from -> {
        long work = used[range.command()] > readAheadKeys ? 0 : readAhead(from, range);
        used[range.command()] += work;
        return work;
      });
    }
  }

  private void proceed(Read read, List<Runnable> onFetched) {
    engine.run(
        reader,
        read::step,
        isComplete -> {
          if (isComplete) {
            onFetched(onFetched, read);
          } else {
            proceed(read, onFetched);
          }
        });
  }

  /// Reads the start of a range in advance, to warm the engine's cache.
  ///
  /// @return the cost of this work, as a number of scanned keys
  private long readAhead(EngineKeys from, ReadSet.Range range) {
    if (spans.hasMoreKeys(range.keys(), readAheadKeys)) {
      // The range is not read ahead, because it has so many keys that a worker will prepare its
      // command anyway.
      return 1;
    }
    var found = new ArrayList<Found>();
    long work = 1;
    try (var walk = from.walkWithDeleted(range.keys())) {
      while (work <= readAheadKeys && walk.next()) {
        work += ScanBudget.cost(walk, range.withValues());
        if (range.withValues() && !walk.version().isDelete()) {
          found.add(walk.found());
        }
      }
    }
    from.keyValues(found);
    return work;
  }

  private long readAhead(EngineKeys from, long lease) {
    long work = 1;
    try (var attached = from.attached(lease)) {
      while (work <= readAheadKeys && attached.next()) {
        work += ScanBudget.cost(attached, false);
      }
    }
    return work;
  }

  private static List<@Nullable Version> versions(EngineKeys from, List<KeyToFetch> keys) {
    var unknown = new ArrayList<Bytes>();
    for (var each : keys) {
      if (each.cached == null) {
        unknown.add(each.key);
      }
    }
    var stored = from.live(unknown).iterator();
    var versions = new ArrayList<@Nullable Version>(keys.size());
    for (var each : keys) {
      var version = each.cached == null ? stored.next() : each.cached;
      versions.add(version == null || version.isDelete() ? null : version);
    }
    return versions;
  }

  /// The state of one read from the engine that serves several fetch requests together. The read
  /// runs in steps: the worker uses this object during a step, and the node loop between steps.
  private final class Read {
    final ArrayDeque<ToLongFunction<EngineKeys>> scans = new ArrayDeque<>();
    final List<KeyToFetch> keys = new ArrayList<>();
    final List<@Nullable Version> versions = new ArrayList<>();
    final List<@Nullable Bytes> keyValues = new ArrayList<>();
    private final ResponseBudget budget = new ResponseBudget(VALUE_BYTES);

    /// Does the next step of the combined read, on the worker.
    ///
    /// @return whether the read is complete
    boolean step(Engine from) {
      if (!scans.isEmpty()) {
        try (var snapshot = from.snapshot()) {
          var engineKeys = new EngineKeys(snapshot);
          for (long work = 0; work <= readAheadKeys && !scans.isEmpty(); ) {
            work += scans.removeFirst().applyAsLong(engineKeys);
          }
        }
      }
      if (scans.isEmpty()) {
        fetch(new EngineKeys(from), Math.min(keys.size(), versions.size() + STEP_KEYS));
      }
      return scans.isEmpty() && versions.size() == keys.size();
    }

    /// Reads the versions and values of the next keys. This needs no snapshot of the engine: a
    /// value is missing only if its key has changed meanwhile, and then the cache ignores the
    /// result.
    private void fetch(EngineKeys from, int end) {
      int start = versions.size();
      versions.addAll(versions(from, keys.subList(start, end)));
      var places = new ArrayList<Integer>();
      var found = new ArrayList<Found>();
      for (int i = start; i < end; i++) {
        var version = versions.get(i);
        keyValues.add(null);
        if (version != null && keys.get(i).withValue && budget.take(version.size())) {
          places.add(i);
          found.add(new Found(keys.get(i).key, version));
        }
      }
      var values = from.retainedKeyValues(found);
      for (int i = 0; i < places.size(); i++) {
        keyValues.set(places.get(i), values.get(i));
      }
    }
  }

  private void onFetched(List<Runnable> onFetched, Read read) {
    callbacks = null;
    for (int i = 0; i < read.keys.size(); i++) {
      cache.onFetched(read.keys.get(i).key, read.versions.get(i), read.keyValues.get(i));
    }
    fetchNext();
    onFetched.forEach(Runnable::run);
  }
}
