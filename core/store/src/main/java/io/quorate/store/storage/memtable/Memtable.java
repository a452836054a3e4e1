package io.quorate.store.storage.memtable;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.mvcc.VersionSum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Applied changes that are not in the engine yet. They are flushed together, in one batch. A
/// memtable is immutable once it is sealed.
public final class Memtable {
  /// Estimated heap use of a change in addition to its bytes, rounded up.
  static final int CHANGE_OVERHEAD = 200;

  /// The new value of a subject's record, with the codec that encodes it at the flush.
  ///
  /// @param value null for a deleted record
  private record ChangedRecord<V>(Codec<V> codec, @Nullable V value) {
    @Nullable Bytes encoded() {
      return value == null ? null : codec.encode(value);
    }
  }

  private final TreeMap<Bytes, Change> newest = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();

  /// For each lease, the keys whose last change in this memtable attached them to that lease.
  private final TreeMap<Long, TreeMap<Bytes, Change>> attached = new TreeMap<>();

  /// The changed records other than client keys, such as leases and sessions, by their keys in the
  /// engine: see [RecordType].
  private final Map<Bytes, ChangedRecord<?>> records = new LinkedHashMap<>();

  /// The large deletes that became pending while this memtable was active.
  private final List<PendingDelete> pendingDeletes = new ArrayList<>();

  /// The ids of new leases that were granted while the keys of an ended lease with the same id were
  /// still being deleted.
  private final Set<Long> reusedLeases = new TreeSet<>();

  /// The new feature level if a command in this memtable raised it; otherwise 0.
  private long featureLevel;

  private long bytes;
  private VersionSum sum = VersionSum.NONE;

  /// Adds a change, which has to be later than all other changes in this memtable.
  ///
  /// @param superseded the live version before the change; null if there was none
  public void add(Version version, Bytes keyValue, @Nullable Version superseded) {
    var key = KeyValues.key(keyValue);
    var before = newest.get(key);
    var change = new Change(key, version, keyValue, before, before == null ? superseded : null);
    if (before != null) {
      detach(before);
    }
    newest.put(key, change);
    attach(change);
    changes.add(change);
    bytes += CHANGE_OVERHEAD + keyValue.length();
    sum = sum.plus(VersionSum.of(version));
  }

  /// Adds the delete of a key, see [#add].
  public void addDelete(Bytes key, long revision, int sub, Version superseded) {
    var version = Version.deleted(revision, sub);
    var keyValue = KeyValues.encode(key, version, Bytes.EMPTY);
    add(version.ofSize(keyValue.length()), keyValue, superseded);
  }

  private void attach(Change change) {
    long lease = change.version().lease();
    if (lease != 0) {
      attached.computeIfAbsent(lease, id -> new TreeMap<>()).put(change.key(), change);
    }
  }

  private void detach(Change change) {
    var keys = attached.get(change.version().lease());
    if (keys != null) {
      keys.remove(change.key());
      if (keys.isEmpty()) {
        attached.remove(change.version().lease());
      }
    }
  }

  /// The changes that attached keys to a lease, by key. Only the last change of a key counts.
  NavigableMap<Bytes, Change> attached(long lease) {
    var keys = attached.get(lease);
    return keys == null ? Collections.emptyNavigableMap() : keys;
  }

  <V> void putRecord(Bytes key, Codec<V> codec, @Nullable V value, long heapBytes) {
    records.put(key, new ChangedRecord<>(codec, value));
    bytes += heapBytes;
  }

  void addPendingDeletes(List<PendingDelete> deletes) {
    pendingDeletes.addAll(deletes);
    bytes += (long) CHANGE_OVERHEAD * deletes.size();
  }

  List<PendingDelete> pendingDeletes() {
    return pendingDeletes;
  }

  public void addReusedLease(long id) {
    reusedLeases.add(id);
  }

  Set<Long> reusedLeases() {
    return reusedLeases;
  }

  public void putFeatureLevel(long level) {
    featureLevel = level;
  }

  /// The number of changes in this memtable.
  public int size() {
    return changes.size();
  }

  /// Removes all changes after the first `size`.
  public void undoTo(int size) {
    while (changes.size() > size) {
      var change = changes.removeLast();
      bytes -= CHANGE_OVERHEAD + change.keyValue().length();
      sum = sum.minus(VersionSum.of(change.version()));
      detach(change);
      if (change.before() == null) {
        newest.remove(change.key());
      } else {
        newest.put(change.key(), change.before());
        attach(change.before());
      }
    }
  }

  /// The estimated heap use of this memtable, in bytes.
  public long bytes() {
    return bytes;
  }

  /// The count and total size of the changes in this memtable.
  public VersionSum sum() {
    return sum;
  }

  /// Returns the last change of a key in this memtable; null if there is none.
  public @Nullable Change newest(Bytes key) {
    return newest.get(key);
  }

  /// The last change of each key.
  public NavigableMap<Bytes, Change> newest() {
    return newest;
  }

  public List<Change> changes() {
    return changes;
  }

  /// Adds all changes to a batch, except for the pending deletes.
  public void addTo(Batch batch) {
    for (var change : changes) {
      var version = change.version();
      batch.put(Family.REV, Layout.revision(version.mod(), version.sub()), change.keyValue());
    }
    newest.forEach((key, change) -> index(key, change, batch));
    records.forEach((key, record) -> Meta.put(batch, key, record.encoded()));
    if (featureLevel > 0) {
      Meta.putFeatureLevel(batch, featureLevel);
    }
  }

  private static void index(Bytes key, Change last, Batch batch) {
    var escaped = Layout.escaped(key);
    var newest = Layout.newest(escaped);
    if (last.version().isDelete()) {
      batch.remove(Family.IDX, newest);
      supersede(escaped, last.version(), batch);
    } else {
      batch.put(Family.IDX, newest, Version.CODEC.encode(last.version()));
    }
    var change = last;
    while (change.before() != null) {
      change = change.before();
      supersede(escaped, change.version(), batch);
    }
    var superseded = change.superseded();
    if (superseded != null) {
      supersede(escaped, superseded, batch);
      if (superseded.lease() != 0) {
        batch.remove(Family.META, Layout.attached(superseded.lease(), key));
      }
    }
    if (last.version().lease() != 0) {
      batch.put(
          Family.META,
          Layout.attached(last.version().lease(), key),
          Version.CODEC.encode(last.version()));
    }
  }

  /// Adds a version to the history of its key.
  static void supersede(Bytes escaped, Version version, Batch batch) {
    batch.put(
        Family.IDX,
        Layout.history(escaped, version.mod(), version.sub()),
        Version.CODEC.encode(version));
  }
}
