package io.quorate.store.storage.memtable;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.SharedBudget;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.PendingDeletes;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The active memtable, which takes new changes, and the one that is being flushed, if any.
public final class Memtables {
  private Memtable active = new Memtable();
  private @Nullable Memtable flushing;
  private final SharedBudget.Part room;

  /// The deletes that are applied, but whose changes are not all written to the engine yet. Each is
  /// listed with its original key range, including the keys whose changes are already written.
  private PendingDeletes pending = PendingDeletes.NONE;

  /// Creates memtables that share no memory limit with other groups.
  public Memtables() {
    this(new SharedBudget(Long.MAX_VALUE));
  }

  /// Creates memtables that count towards `budget`, the memory limit for the memtables of all
  /// groups.
  public Memtables(SharedBudget budget) {
    this.room = budget.part();
  }

  /// Whether the memtables are smaller than `maxBytes` and within their share of the budget. This
  /// is always true for empty memtables.
  public boolean hasRoom(long maxBytes) {
    room.set(bytes());
    return bytes() < maxBytes && room.fits(0);
  }

  public Memtable active() {
    return active;
  }

  @Nullable Memtable flushing() {
    return flushing;
  }

  public long bytes() {
    return active.bytes() + (flushing == null ? 0 : flushing.bytes());
  }

  /// The number of changes in both memtables together.
  int size() {
    return active.size() + (flushing == null ? 0 : flushing.size());
  }

  /// Makes a memtable that was filled elsewhere the active one. The current memtables must be
  /// empty.
  public void adopt(Memtable made) {
    require(bytes() == 0, "the memtables are not empty: %s changes, %s bytes", size(), bytes());
    active = made;
  }

  public PendingDeletes pending() {
    return pending;
  }

  public void setPending(PendingDeletes now) {
    pending = now;
  }

  /// Registers the pending deletes of the command that is being applied.
  public void addPending(List<PendingDelete> deletes) {
    active.addPendingDeletes(deletes);
    pending = pending.plus(deletes);
  }

  /// Seals the active memtable, which is flushed from now on, and starts a new one.
  Memtable seal() {
    if (flushing != null) {
      throw new IllegalStateException("a memtable is being flushed already");
    }
    var sealed = active;
    flushing = sealed;
    active = new Memtable();
    room.set(bytes());
    return sealed;
  }

  /// Drops the memtable that was flushed.
  Memtable dropFlushed() {
    var dropped = flushing;
    if (dropped == null) {
      throw new IllegalStateException("no memtable is being flushed");
    }
    flushing = null;
    room.set(bytes());
    return dropped;
  }

  /// Returns the last change of a key; null if the memtables have none.
  public @Nullable Change newest(Bytes key) {
    var change = active.newest(key);
    return change == null && flushing != null ? flushing.newest(key) : change;
  }

  /// Returns the last change of a key up to a revision; null if the memtables have none.
  @Nullable Change upTo(Bytes key, long revision) {
    var change = active.newest(key);
    var found = change == null ? null : change.upTo(revision);
    if (found == null && flushing != null) {
      var drained = flushing.newest(key);
      found = drained == null ? null : drained.upTo(revision);
    }
    return found;
  }

  /// The change that created this version of a key; null if it is not in the memtables.
  @Nullable Change of(Bytes key, Version version) {
    var change = active.newest(key);
    var found = change == null ? null : change.of(version);
    if (found == null && flushing != null) {
      var drained = flushing.newest(key);
      found = drained == null ? null : drained.of(version);
    }
    return found;
  }

  /// The changes that attached keys to a lease, in key order. Only the last change of a key counts.
  public Iterable<Change> attached(long lease) {
    var filled = active.attached(lease);
    if (flushing == null) {
      return filled.values();
    }
    var all = new TreeMap<>(filled);
    flushing
        .attached(lease)
        .forEach((key, change) -> {
          if (active.newest(key) == null) {
            all.put(key, change);
          }
        });
    return all.values();
  }

  /// Whether the range has a live key whose last change in the memtables attached it to `lease`.
  boolean hasAttached(long lease, KeyRange range) {
    return range.select(active.attached(lease)).values().stream().anyMatch(this::isLive)
        || (flushing != null
            && range.select(flushing.attached(lease)).values().stream()
                .anyMatch(change -> active.newest(change.key()) == null && isLive(change)));
  }

  private boolean isLive(Change put) {
    return !pending.hides(put.key(), put.version(), Keys.NEWEST);
  }

  /// The changed keys of a range, in order.
  Iterable<Bytes> keys(KeyRange range) {
    var filled = part(active.newest(), range).navigableKeySet();
    if (flushing == null) {
      return filled;
    }
    var all = new TreeSet<>(filled);
    all.addAll(part(flushing.newest(), range).navigableKeySet());
    return all;
  }

  /// The number of changed keys in a range, up to `most`. Keys that are in both memtables count
  /// twice.
  public int count(KeyRange range, int most) {
    int filled = count(active, range, most);
    return flushing == null ? filled : filled + count(flushing, range, most - filled);
  }

  private static int count(Memtable in, KeyRange range, int most) {
    return (int) part(in.newest(), range).keySet().stream().limit(most).count();
  }

  private static NavigableMap<Bytes, Change> part(
      NavigableMap<Bytes, Change> keys, KeyRange range) {
    return range.to() == null
        ? keys.tailMap(range.from(), true)
        : keys.subMap(range.from(), true, range.to(), false);
  }

  /// All changes from a revision on, in order.
  List<Change> changes(long from) {
    var all = new ArrayList<Change>();
    if (flushing != null) {
      all.addAll(flushing.changes());
    }
    all.addAll(active.changes());
    all.removeIf(change -> change.version().mod() < from);
    return all;
  }
}
