package io.quorate.store.state.apply;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads keys from the engine that are neither in the memtables nor in the cache, and adds them to
/// the cache. Requests that arrive during a read are combined into the next one.
///
/// It reads the engine's latest state, which is current for every key that is not in the memtables.
public final class Fetcher {
  /// How many requests are combined.
  private static final int MAX_BATCH = 64;

  /// Maximum size of the values in memory at a time. Values beyond it are read when they are
  /// needed.
  private static final long VALUE_BYTES = 8 << 20;

  private record Fetch(ReadSet readSet, Runnable then) {}

  /// @param cached the live version, or a delete; null if the cache does not know the key
  private record KeyToFetch(Bytes key, boolean withValue, @Nullable Version cached) {}

  private record Fetched(List<@Nullable Version> versions, List<@Nullable Bytes> keyValues) {}

  private final SharedEngine engine;
  private final Worker reader;
  private final LiveKeyCache cache;
  private final int readAheadKeys;
  private final ArrayDeque<Fetch> waiting = new ArrayDeque<>();

  /// Called when the current read is done; null if there is none.
  private @Nullable List<Runnable> callbacks;

  /// @param readAheadKeys how many keys of a range or lease are read ahead. The cache does not hold
  ///   ranges; this only warms the engine's own cache
  public Fetcher(SharedEngine engine, Worker reader, LiveKeyCache cache, int readAheadKeys) {
    this.engine = engine;
    this.reader = reader;
    this.cache = cache;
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
    var ranges = new ArrayList<ReadSet.Range>();
    var leases = new ArrayList<Long>();
    while (!waiting.isEmpty() && onFetched.size() < MAX_BATCH) {
      var fetch = waiting.removeFirst();
      onFetched.add(fetch.then);
      ranges.addAll(fetch.readSet.ranges());
      leases.addAll(fetch.readSet.leases());
      fetch
          .readSet
          .keys()
          .forEach((key, withValue) -> values.merge(key, withValue, Boolean::logicalOr));
    }
    var keys = new ArrayList<KeyToFetch>(values.size());
    values.forEach((key, withValue) -> {
      cache.onFetchStart(key);
      keys.add(new KeyToFetch(key, withValue, cache.version(key)));
    });
    engine.run(
        reader,
        from -> fetch(from, keys, ranges, leases),
        fetched -> onFetched(onFetched, keys, fetched));
  }

  private Fetched fetch(
      Engine from, List<KeyToFetch> keys, List<ReadSet.Range> ranges, List<Long> leases) {
    if (!ranges.isEmpty() || !leases.isEmpty()) {
      try (var snapshot = from.snapshot()) {
        var engineKeys = new EngineKeys(snapshot);
        leases.forEach(lease -> readAhead(engineKeys, lease));
        ranges.forEach(range -> readAhead(engineKeys, range));
      }
    }
    return fetch(new EngineKeys(from), keys);
  }

  private void readAhead(EngineKeys from, ReadSet.Range range) {
    var found = new ArrayList<Found>();
    var budget = new ResponseBudget(VALUE_BYTES);
    try (var walk = from.walkWithDeleted(range.keys())) {
      for (int i = 0; i < readAheadKeys && walk.next() && budget.take(walk.version().size()); i++) {
        if (!walk.version().isDelete()) {
          found.add(new Found(walk.key(), walk.version()));
        }
      }
    }
    if (range.withValues()) {
      from.keyValues(found);
    }
  }

  private void readAhead(EngineKeys from, long lease) {
    try (var attached = from.attached(lease)) {
      for (int i = 0; i < readAheadKeys && attached.next(); i++) {
        // Reading ahead takes no more than moving the cursor.
      }
    }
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

  /// Needs no snapshot. A value is missing only if its key has changed, and then the cache ignores
  /// the result.
  private static Fetched fetch(EngineKeys from, List<KeyToFetch> keys) {
    var versions = versions(from, keys);
    var places = new ArrayList<Integer>();
    var found = new ArrayList<Found>();
    var budget = new ResponseBudget(VALUE_BYTES);
    for (int i = 0; i < keys.size(); i++) {
      var version = versions.get(i);
      if (version != null && keys.get(i).withValue && budget.take(version.size())) {
        places.add(i);
        found.add(new Found(keys.get(i).key, version));
      }
    }
    var keyValues = new ArrayList<@Nullable Bytes>(Collections.nCopies(keys.size(), null));
    var values = from.retainedKeyValues(found);
    for (int i = 0; i < places.size(); i++) {
      keyValues.set(places.get(i), values.get(i));
    }
    return new Fetched(versions, keyValues);
  }

  private void onFetched(List<Runnable> onFetched, List<KeyToFetch> keys, Fetched fetched) {
    callbacks = null;
    for (int i = 0; i < keys.size(); i++) {
      cache.onFetched(keys.get(i).key, fetched.versions.get(i), fetched.keyValues.get(i));
    }
    fetchNext();
    onFetched.forEach(Runnable::run);
  }
}
