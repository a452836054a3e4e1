package io.quorate.store.storage.mvcc;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.LimitedView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Reads keys from an engine: from its latest state or from a snapshot.
public class EngineKeys implements Keys {
  /// The maximum number of values that are read together, and the approximate limit on their total
  /// size.
  private static final int VALUE_BATCH = 2_048;

  private static final int VALUE_BATCH_BYTES = 1 << 20;

  /// How many entries of a key a walk steps over before it seeks the next key. A seek costs about
  /// ten times as much as a step, but a key may have a million entries.
  private static final int NEXTS_BEFORE_SEEK = 8;

  private final EngineView view;
  private final PendingDeletes pending;

  /// Creates a view of the keys as they are stored, including those that a pending delete has
  /// deleted.
  public EngineKeys(EngineView view) {
    this(view, PendingDeletes.NONE);
  }

  /// Creates a view of the keys as they will be once the given pending deletes are written.
  public EngineKeys(EngineView view, PendingDeletes pending) {
    this.view = view;
    this.pending = pending;
  }

  public final PendingDeletes pending() {
    return pending;
  }

  /// Returns a view of the same stored keys as they were before the given pending delete, so that
  /// neither this delete nor any later one hides keys.
  protected EngineKeys before(PendingDelete delete) {
    return new EngineKeys(view, pending.before(delete));
  }

  /// Iterates over the keys whose changes a pending delete has yet to write, in order. Each has the
  /// version that was deleted.
  public final Walk deletedBy(PendingDelete delete) {
    var before = before(delete);
    if (delete.isLeaseReused()) {
      return new OfLease(before.walk(delete.range(), delete.revision()), delete.lease());
    }
    return delete.lease() == 0
        ? before.walk(delete.range(), delete.revision())
        : before.attached(delete.lease(), delete.range());
  }

  @Override
  public @Nullable Version live(Bytes key, long revision) {
    if (revision == NEWEST) {
      var newest = view.get(Family.IDX, Layout.newest(Layout.escaped(key)));
      return live(key, newest);
    }
    var last = last(key, revision);
    return last == null || last.isDelete() ? null : last;
  }

  private @Nullable Version live(Bytes key, @Nullable Bytes stored) {
    var version = stored == null ? null : Version.ofStored(stored);
    return version == null || pending.hides(key, version, NEWEST) ? null : version;
  }

  /// The live versions of many keys, in the order of the keys; null for keys that do not exist.
  public List<@Nullable Version> live(List<Bytes> keys) {
    var entries = new ArrayList<Bytes>(keys.size());
    for (var key : keys) {
      entries.add(Layout.newest(Layout.escaped(key)));
    }
    var versions = new ArrayList<@Nullable Version>(keys.size());
    for (var value : view.getAll(Family.IDX, entries)) {
      versions.add(live(keys.get(versions.size()), value));
    }
    return versions;
  }

  @Override
  public @Nullable Version last(Bytes key, long revision) {
    var stored = lastStored(key, revision);
    return stored == null ? null : pending.last(key, stored, revision);
  }

  private @Nullable Version lastStored(Bytes key, long revision) {
    var escaped = Layout.escaped(key);
    var first = Layout.newest(escaped);
    try (var cursor = view.cursor(Family.IDX, first, Layout.endOf(escaped))) {
      if (cursor.isValid() && Layout.isNewest(cursor.key(), escaped)) {
        var newest = Version.ofStored(cursor.value());
        if (newest.mod() <= revision) {
          return newest;
        }
      }
      if (cursor.isValid()) {
        cursor.seek(Layout.historyUpTo(escaped, revision));
      }
      return cursor.isValid() ? Version.ofStored(cursor.value()) : null;
    }
  }

  @Override
  public Walk walk(KeyRange range, long revision) {
    if (range.isEmpty()) {
      return new Listed(range.from(), null);
    }
    return range.isSingle()
        ? new Listed(range.from(), live(range.from(), revision))
        : pending.hideIn(new IndexWalk(range, revision, false, view), revision);
  }

  /// Like [#walk] at the newest revision, but includes deleted keys whose history is not purged
  /// yet. Other walks have to step over those entries too, so this walk shows the real cost of a
  /// scan.
  public Walk walkWithDeleted(KeyRange range) {
    return pending.markIn(new IndexWalk(range, NEWEST, true, view));
  }

  /// The stored versions and deletes in a range: in key order, and the newest of each key first.
  ///
  /// @param ofEachKey the maximum number of versions per key
  /// @return null if the total length of the keys exceeds `maxBytes`
  public @Nullable List<Found> versions(KeyRange range, int ofEachKey, long maxBytes) {
    var versions = new ArrayList<Found>();
    long bytes = 0;
    int ofThisKey = 0;
    try (var cursor = cursorOver(range, view)) {
      while (cursor.isValid()) {
        var escaped = Layout.escapedKeyOf(cursor.key());
        var key = Layout.unescaped(escaped);
        ofThisKey = !versions.isEmpty() && versions.getLast().key().equals(key) ? ofThisKey + 1 : 1;
        versions.add(new Found(key, Version.ofStored(cursor.value())));
        bytes += key.length();
        if (bytes > maxBytes) {
          return null;
        } else if (ofThisKey == ofEachKey) {
          cursor.seek(Layout.endOf(escaped));
        } else {
          cursor.next();
        }
      }
    }
    return versions;
  }

  private static EngineView.Cursor cursorOver(KeyRange range, EngineView view) {
    return view.cursor(
        Family.IDX,
        Layout.newest(Layout.escaped(range.from())),
        range.to() == null ? null : Layout.newest(Layout.escaped(range.to())));
  }

  @Override
  public Walk attached(long lease) {
    return attached(Layout.attached(lease, Bytes.EMPTY), Layout.attachedEnd(lease));
  }

  /// Iterates over the keys of a range that are attached to a lease.
  public Walk attached(long lease, KeyRange range) {
    var end = range.to() == null ? Layout.attachedEnd(lease) : Layout.attached(lease, range.to());
    return attached(Layout.attached(lease, range.from()), end);
  }

  @Override
  public boolean hasAttached(long lease, KeyRange range) {
    try (var walk = attached(lease, range)) {
      return walk.next();
    }
  }

  /// Iterates over the keys of all leases.
  public Walk attachedToAny() {
    return attached(MetaKey.ATTACHED.key(), MetaKey.ATTACHED.end());
  }

  private Walk attached(Bytes from, Bytes to) {
    return pending.hideIn(new StoredAttached(view.cursor(Family.META, from, to)), NEWEST);
  }

  @Override
  public Bytes keyValue(Bytes key, Version version) {
    return required(
        view.get(Family.REV, Layout.revision(version.mod(), version.sub())), key, version);
  }

  private static Bytes required(@Nullable Bytes keyValue, Bytes key, Version version) {
    if (keyValue == null) {
      throw new EngineException("missing value of key %s at %s".formatted(key, version));
    }
    return keyValue;
  }

  /// Reads the values of many versions. It reads them in the order in which they are stored, so
  /// that neighbouring values share their disk reads.
  @Override
  public List<Bytes> keyValues(List<Found> found, IntFunction<Bytes> places) {
    var keyValues = new Bytes[found.size()];
    for (int i = 0; i < keyValues.length; i++) {
      var known = found.get(i).keyValue();
      keyValues[i] = known == null ? Bytes.EMPTY : movedTo(places.apply(i), known);
    }
    var order = StoredOrder.ofUnread(found);

    for (int start = 0; start < order.length; ) {
      var revisions = new ArrayList<Bytes>();
      int first = start;
      for (long bytes = 0;
          start < order.length && start - first < VALUE_BATCH && bytes < VALUE_BATCH_BYTES;
          start++) {
        revisions.add(revisionOf(found.get(order[start])));
        bytes += found.get(order[start]).version().size();
      }
      var stored = view.getAll(Family.REV, revisions, i -> places.apply(order[first + i]));
      for (int i = first; i < start; i++) {
        var each = found.get(order[i]);
        var keyValue = required(stored.get(i - first), each.key(), each.version());
        keyValues[order[i]] = movedTo(places.apply(order[i]), keyValue);
      }
    }
    return Arrays.asList(keyValues);
  }

  /// Copies a value into its buffer in the response, so that a long read holds each value only
  /// once. A value that was read straight into that buffer is not copied.
  @SuppressWarnings("ReferenceEquality") // the check is for the same array, not for equal bytes
  private static Bytes movedTo(Bytes place, Bytes value) {
    if (place.isEmpty()) {
      return value;
    }
    require(
        value.length() == place.length(),
        "a record has %s bytes instead of %s",
        value.length(),
        place.length());
    if (place.array() != value.array()) {
      System.arraycopy(
          value.array(), value.offset(), place.array(), place.offset(), place.length());
    }
    return place;
  }

  @Override
  public void expectValues(long count, long bytes) {
    if (view instanceof LimitedView limited) {
      limited.expectValues(count, bytes);
    }
  }

  /// Like [#keyValues], but null stands for a version that a compaction has discarded.
  public List<@Nullable Bytes> retainedKeyValues(List<Found> found) {
    return view.getAll(Family.REV, found.stream().map(EngineKeys::revisionOf).toList());
  }

  private static Bytes revisionOf(Found found) {
    return Layout.revision(found.version().mod(), found.version().sub());
  }

  @Override
  public Changes changes(long from) {
    return changes(from, 0, false);
  }

  /// Iterates over many changes once, with a [scan][EngineView#scan] from a position within a
  /// revision. If that revision has a pending delete, the iteration begins at the start of the
  /// revision instead, because the positions of that delete's changes follow only from counting its
  /// keys.
  public Changes scanChanges(long from, int sub) {
    return changes(from, sub, true);
  }

  private Changes changes(long from, int sub, boolean isScan) {
    boolean isPending = pending.all().stream().anyMatch(delete -> delete.revision() == from);
    var first = Layout.revision(from, isPending ? 0 : sub);
    var stored =
        new StoredChanges(
            isScan ? view.scan(Family.REV, first, null) : view.cursor(Family.REV, first, null));
    var deletes = pending.all().stream().filter(delete -> delete.revision() >= from).toList();
    return deletes.isEmpty() ? stored : new CompletedChanges(stored, deletes, this);
  }

  private static final class IndexWalk extends AbstractWalk {
    private final EngineView.Cursor cursor;
    private final long revision;
    private final boolean withDeleted;

    /// The last key whose index entries the walk has read; null at the start.
    private @Nullable Bytes done;

    /// How many index entries of a key the walk steps over before it seeks instead. This drops to 1
    /// after a key with many entries, because the next key probably has many too.
    private int nexts = NEXTS_BEFORE_SEEK;

    IndexWalk(KeyRange range, long revision, boolean withDeleted, EngineView view) {
      this.revision = revision;
      this.withDeleted = withDeleted;
      this.cursor = cursorOver(range, view);
    }

    @Override
    public boolean next() {
      skipDone();
      while (cursor.isValid()) {
        var entry = cursor.key();
        var escaped = Layout.escapedKeyOf(entry);
        done = escaped;
        var last = lastOf(entry, escaped);
        if (last != null && (withDeleted || !last.isDelete())) {
          return found(Layout.unescaped(escaped), last);
        }
        skipDone();
      }
      return false;
    }

    /// Returns the last change, up to the walk's revision, of the current key. The cursor must be
    /// on that key's first index entry, and is left on one of the key's entries or just after them.
    private @Nullable Version lastOf(Bytes entry, Bytes escaped) {
      if (Layout.isNewest(entry, escaped)) {
        var newest = Version.ofStored(cursor.value());
        if (newest.mod() <= revision) {
          return newest;
        }
      } else if (Layout.historyMod(entry, escaped) <= revision) {
        return Version.ofStored(cursor.value());
      }
      var sought = Layout.historyUpTo(escaped, revision);
      for (int left = nexts; cursor.isValid() && cursor.key().compareTo(sought) < 0; left--) {
        if (left > 0) {
          cursor.next();
        } else {
          cursor.seek(sought);
        }
      }
      return cursor.isValid() && Layout.escapedKeyOf(cursor.key()).equals(escaped)
          ? Version.ofStored(cursor.value())
          : null;
    }

    private void skipDone() {
      var passed = done;
      if (passed == null) {
        return;
      }
      int left = nexts;
      while (cursor.isValid() && Layout.escapedKeyOf(cursor.key()).equals(passed)) {
        if (left == 0) {
          cursor.seek(Layout.endOf(passed));
          nexts = 1;
          return;
        }
        cursor.next();
        left--;
      }
      nexts = NEXTS_BEFORE_SEEK;
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  /// A walk that returns only those keys of another walk that are attached to a given lease.
  private static final class OfLease extends AbstractWalk {
    private final Walk all;
    private final long lease;

    OfLease(Walk all, long lease) {
      this.all = all;
      this.lease = lease;
    }

    @Override
    public boolean next() {
      while (all.next()) {
        if (all.version().lease() == lease) {
          return found(all.key(), all.version());
        }
      }
      return false;
    }

    @Override
    public void close() {
      all.close();
    }
  }

  /// Iterates over entries as they are stored.
  private abstract static class Stored implements Cursor {
    final EngineView.Cursor cursor;
    private boolean begun;

    Stored(EngineView.Cursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public final boolean next() {
      if (begun) {
        cursor.next();
      }
      begun = true;
      return cursor.isValid();
    }

    @Override
    public final void close() {
      cursor.close();
    }
  }

  private static final class StoredAttached extends Stored implements Walk {
    StoredAttached(EngineView.Cursor cursor) {
      super(cursor);
    }

    @Override
    public Bytes key() {
      return Layout.attachedKey(cursor.key());
    }

    @Override
    public Version version() {
      return Version.ofStored(cursor.value());
    }
  }

  private static final class StoredChanges extends Stored implements Changes {
    StoredChanges(EngineView.Cursor cursor) {
      super(cursor);
    }

    @Override
    public long mod() {
      return Layout.mod(cursor.key());
    }

    @Override
    public int sub() {
      return Layout.sub(cursor.key());
    }

    @Override
    public Bytes keyValue() {
      return cursor.value();
    }

    @Override
    public int length() {
      return cursor.valueLength();
    }
  }
}
