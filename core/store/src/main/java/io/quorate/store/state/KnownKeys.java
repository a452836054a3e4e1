package io.quorate.store.state;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Compare;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The keys of a read-only transaction that names only single keys, as the node loop has found them
/// in memory. The transaction then needs no lookup in the engine's index, and its values are read
/// together.
final class KnownKeys implements Keys {
  /// The values are read before the response's budget is checked, so their size has a limit.
  private static final long MAX_BYTES = 4 << 20;

  /// The most that the node loop copies into a response itself.
  private static final long MAX_LOOP_BYTES = 128 << 10;

  /// The number of keys that the node loop looks up for one transaction.
  private static final int MAX_KEYS = 512;

  private final Map<Bytes, Version> versions = new LinkedHashMap<>();

  private final List<Found> withValues = new ArrayList<>();
  private final Map<Bytes, Bytes> values = new LinkedHashMap<>();
  private long bytes;

  private KnownKeys() {}

  /// Returns null if the transaction reads more than a few single keys, or a version that is not in
  /// memory.
  static @Nullable KnownKeys of(Request.Txn txn, LayeredKeys newest) {
    if (txn.compares().size() + txn.success().size() + txn.failure().size() > MAX_KEYS) {
      return null;
    }
    var known = new KnownKeys();

    for (var compare : txn.compares()) {
      if (!known.add(compare.keys(), 0, compare.target() == Compare.Target.VALUE, newest)) {
        return null;
      }
    }

    for (var branch : List.of(txn.success(), txn.failure())) {
      for (var op : branch) {
        if (!(op instanceof Request.Range range)
            || !known.add(range.keys(), range.revision(), needsValue(range), newest)) {
          return null;
        }
      }
    }

    return known;
  }

  private static boolean needsValue(Request.Range range) {
    return !range.countOnly() && (!range.keysOnly() || range.target() == Request.SortTarget.VALUE);
  }

  /// @param revision 0 or less for the newest one
  private boolean add(KeyRange range, long revision, boolean withValue, LayeredKeys newest) {
    var key = range.from();
    if (!range.isSingle() || !newest.isInMemory(key, false)) {
      return false;
    }
    var version = newest.live(key, NEWEST);
    if (version == null) {
      return revision <= 0;
    }
    versions.put(key, version);
    bytes += withValue ? version.size() : key.length();
    if (withValue) {
      withValues.add(new Found(key, version));
    }

    return bytes <= MAX_BYTES && (revision <= 0 || version.mod() <= revision);
  }

  /// Takes the values from memory, provided that they are small and none is missing.
  boolean takeValues(LayeredKeys newest) {
    return bytes <= MAX_LOOP_BYTES
        && keep(
            withValues.stream().map(each -> newest.inMemory(each.key(), each.version())).toList());
  }

  /// Reads the values from a later state of the engine.
  ///
  /// @return false if a compaction has discarded one of them meanwhile
  boolean readValues(EngineKeys engine) {
    engine.expectValues(withValues.size(), bytes);

    return keep(engine.retainedKeyValues(withValues));
  }

  /// Keeps all values or none, so that a read that waits for a worker holds none.
  private boolean keep(List<@Nullable Bytes> read) {
    if (read.stream().anyMatch(Objects::isNull)) {
      return false;
    }
    for (int i = 0; i < read.size(); i++) {
      values.put(withValues.get(i).key(), requireNonNull(read.get(i)));
    }

    return true;
  }

  @Override
  public @Nullable Version live(Bytes key, long revision) {
    return versions.get(key);
  }

  @Override
  public Walk walk(KeyRange range, long revision) {
    return new Listed(range.from(), versions.get(range.from()));
  }

  @Override
  public Bytes keyValue(Bytes key, Version version) {
    return requireNonNull(values.get(key));
  }

  @Override
  public List<Bytes> keyValues(List<Found> found, IntFunction<Bytes> places) {
    var all = new ArrayList<Bytes>(found.size());
    for (var each : found) {
      all.add(EngineKeys.movedTo(places.apply(all.size()), keyValue(each.key(), each.version())));
    }

    return all;
  }

  @Override
  public @Nullable Version last(Bytes key, long revision) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Walk attached(long lease) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean hasAttached(long lease, KeyRange range) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Changes changes(long from) {
    throw new UnsupportedOperationException();
  }
}
