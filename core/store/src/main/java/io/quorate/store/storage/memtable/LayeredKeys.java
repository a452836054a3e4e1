package io.quorate.store.storage.memtable;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.spans.SpannedKeys;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The newest state of the store: reads the memtables first, then the cache, then the engine. The
/// pending deletes hide versions in all three. Not thread-safe.
public final class LayeredKeys implements Keys {
  private final Memtables memtables;
  private final LiveKeyCache cache;
  private final EngineKeys engine;

  public LayeredKeys(Memtables memtables, LiveKeyCache cache, EngineKeys engine) {
    this.memtables = memtables;
    this.cache = cache;
    this.engine = engine;
  }

  /// Whether the newest version of a key can be read without access to the engine.
  ///
  /// @param withValue whether its value is needed as well
  public boolean isInMemory(Bytes key, boolean withValue) {
    if (memtables.newest(key) != null) {
      return true;
    }
    var version = cache.version(key);
    return version != null
        && (!withValue || version.isDelete() || cache.keyValue(key, version) != null);
  }

  @Override
  public @Nullable Version live(Bytes key, long revision) {
    var stored = stored(key, revision);
    return stored == null || memtables.pending().hides(key, stored, revision) ? null : stored;
  }

  private @Nullable Version stored(Bytes key, long revision) {
    var change = memtables.upTo(key, revision);
    if (change != null) {
      return change.version().isDelete() ? null : change.version();
    }
    var version = cache.version(key);
    if (version == null
        || (revision != NEWEST && (version.isDelete() || version.mod() > revision))) {
      return engine.live(key, revision);
    }
    return version.isDelete() ? null : version;
  }

  @Override
  public @Nullable Version last(Bytes key, long revision) {
    var change = memtables.upTo(key, revision);
    var stored = change != null ? change.version() : engine.last(key, revision);
    return stored == null ? null : memtables.pending().last(key, stored, revision);
  }

  @Override
  public Walk walk(KeyRange range, long revision) {
    if (range.isEmpty()) {
      return new Listed(range.from(), null);
    }
    return range.isSingle()
        ? new Listed(range.from(), live(range.from(), revision))
        : memtables.pending().hideIn(new Merged(range, revision), revision);
  }

  @Override
  public long count(KeyRange range, long revision) {
    if (range.isSingle() || range.isEmpty() || !(engine instanceof SpannedKeys)) {
      return Keys.super.count(range, revision);
    }
    // The engine counts its keys, and the loop corrects that count for each key that the memtables
    // have changed. [SpannedKeys] read from a snapshot, so no flush can change the engine's count
    // in between.
    long count = engine.count(range, revision);
    for (var key : memtables.keys(range)) {
      count += live(key, revision) == null ? 0 : 1;
      count -= engine.live(key, revision) == null ? 0 : 1;
    }
    return count;
  }

  @Override
  public Walk attached(long lease) {
    var stored =
        new AttachedWalk(engine.attached(lease), memtables.attached(lease).iterator(), memtables);
    return memtables.pending().hideIn(stored, NEWEST);
  }

  @Override
  public boolean hasAttached(long lease, KeyRange range) {
    if (memtables.hasAttached(lease, range)) {
      return true;
    }
    try (var stored = memtables.pending().hideIn(engine.attached(lease, range), NEWEST)) {
      while (stored.next()) {
        if (memtables.newest(stored.key()) == null) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  public Bytes keyValue(Bytes key, Version version) {
    var known = inMemory(key, version);
    return known != null ? known : engine.keyValue(key, version);
  }

  private @Nullable Bytes inMemory(Bytes key, Version version) {
    var change = memtables.of(key, version);
    return change != null ? change.keyValue() : cache.keyValue(key, version);
  }

  @Override
  public List<Bytes> keyValues(List<Found> found, IntFunction<Bytes> places) {
    var completed = new ArrayList<Found>(found.size());
    for (var each : found) {
      completed.add(
          each.keyValue() != null
              ? each
              : new Found(each.key(), each.version(), inMemory(each.key(), each.version())));
    }
    return engine.keyValues(completed, places);
  }

  @Override
  public Changes changes(long from) {
    require(memtables.pending().isEmpty(), "only a snapshot has the changes of a pending delete");
    return new AllChanges(engine.changes(from), memtables.changes(from).iterator());
  }

  /// Merges the keys of the engine and of the memtables, which take precedence.
  private final class Merged extends AbstractWalk {
    private final long revision;
    private final Walk below;
    private final Iterator<Bytes> above;

    private boolean moveBelow = true;
    private boolean moveAbove = true;
    private @Nullable Bytes belowKey;
    private @Nullable Bytes aboveKey;

    Merged(KeyRange range, long revision) {
      this.revision = revision;
      this.below = engine.walk(range, revision);
      this.above = memtables.keys(range).iterator();
    }

    @Override
    public boolean next() {
      while (true) {
        if (moveBelow) {
          belowKey = below.next() ? below.key() : null;
        }
        if (moveAbove) {
          aboveKey = above.hasNext() ? above.next() : null;
        }
        if (belowKey == null && aboveKey == null) {
          return false;
        }
        int order = order(belowKey, aboveKey);
        moveBelow = order <= 0;
        moveAbove = order >= 0;
        if (aboveKey != null && moveAbove) {
          var change = memtables.upTo(aboveKey, revision);
          if (change != null) {
            if (change.version().isDelete()) {
              continue;
            }
            return found(aboveKey, change.version());
          }
        }
        if (belowKey != null && moveBelow) {
          return found(below.found());
        }
      }
    }

    private static int order(@Nullable Bytes below, @Nullable Bytes above) {
      if (below == null) {
        return 1;
      }
      return above == null ? -1 : below.compareTo(above);
    }

    @Override
    public void close() {
      below.close();
    }
  }

  /// The changes in the engine, followed by those in the memtables. Changes that are being flushed
  /// may be in both, and are returned once.
  private static final class AllChanges implements Changes {
    private final Changes below;
    private final Iterator<Change> above;

    private boolean isBelow = true;
    private long mod = -1;
    private int sub;
    private Bytes keyValue = Bytes.EMPTY;

    AllChanges(Changes below, Iterator<Change> above) {
      this.below = below;
      this.above = above;
    }

    @Override
    public boolean next() {
      isBelow = isBelow && below.next();
      if (isBelow) {
        mod = below.mod();
        sub = below.sub();
        keyValue = below.keyValue();
        return true;
      }
      while (above.hasNext()) {
        var change = above.next();
        var version = change.version();
        if (version.mod() > mod || (version.mod() == mod && version.sub() > sub)) {
          mod = version.mod();
          sub = version.sub();
          keyValue = change.keyValue();
          return true;
        }
      }
      return false;
    }

    @Override
    public long mod() {
      return mod;
    }

    @Override
    public int sub() {
      return sub;
    }

    @Override
    public Bytes keyValue() {
      return keyValue;
    }

    @Override
    public void close() {
      below.close();
    }
  }
}
