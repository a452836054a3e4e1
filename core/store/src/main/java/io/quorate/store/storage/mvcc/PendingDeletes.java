package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.EngineView;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The deletes that are applied to a store, but whose changes are not all written to the engine
/// yet. They work like range tombstones: the engine still has a deleted key's last version, and
/// these deletes hide it from reads.
///
/// @param all the deletes in the order of their changes. They are written in this order too
public record PendingDeletes(List<PendingDelete> all) {
  public static final PendingDeletes NONE = new PendingDeletes(List.of());

  private static final Comparator<PendingDelete> ORDER =
      Comparator.comparingLong(PendingDelete::revision).thenComparingInt(PendingDelete::sub);

  /// Reads the pending deletes that are stored in an engine.
  public static PendingDeletes of(EngineView view) {
    return NONE.plus(Meta.pendingDeletes(view));
  }

  /// Adds to a batch the changes that replace the stored pending deletes, `before`, with these
  /// pending deletes.
  public void store(PendingDeletes before, Batch batch) {
    var stored = before.all.reversed();
    // The stored deletes are numbered backwards, with 0 for the newest one. So removing the oldest
    // one when it is finished does not renumber the others.
    var wanted = all.reversed();
    for (int number = 0; number < Math.max(stored.size(), wanted.size()); number++) {
      var delete = number < wanted.size() ? wanted.get(number) : null;
      if (number >= stored.size() || !stored.get(number).equals(delete)) {
        Meta.putPendingDelete(batch, number, delete);
      }
    }
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  public PendingDeletes plus(List<PendingDelete> more) {
    return more.isEmpty()
        ? this
        : new PendingDeletes(Stream.concat(all.stream(), more.stream()).sorted(ORDER).toList());
  }

  /// Returns a copy in which the deletes of the given leases are marked, because new leases have
  /// reused their ids. See [PendingDelete#isLeaseReused].
  public PendingDeletes withReused(Set<Long> leases) {
    return leases.isEmpty()
        ? this
        : new PendingDeletes(
            all.stream()
                .map(each -> leases.contains(each.lease()) ? each.withReusedLease() : each)
                .toList());
  }

  /// Returns the pending deletes that remain once the first one is completely written.
  public PendingDeletes withoutFirst() {
    return new PendingDeletes(List.copyOf(all.subList(1, all.size())));
  }

  /// The pending deletes that precede the given one, which must be in this list.
  public PendingDeletes before(PendingDelete delete) {
    return new PendingDeletes(all.subList(0, all.indexOf(delete)));
  }

  /// Whether a pending delete hides a stored version of a key from a read at `revision`.
  public boolean hides(Bytes key, Version version, long revision) {
    return deleteOf(key, version, revision) != null;
  }

  private @Nullable PendingDelete deleteOf(Bytes key, Version version, long revision) {
    for (int i = 0; i < all.size() && all.get(i).revision() <= revision; i++) {
      if (all.get(i).covers(key, version)) {
        return all.get(i);
      }
    }
    return null;
  }

  /// Returns the last change of a key up to a revision, taking the pending deletes into account. If
  /// that change is a pending delete, its position within the revision is only a lower bound.
  ///
  /// @param stored the last change that is written
  public Version last(Bytes key, Version stored, long revision) {
    var delete = deleteOf(key, stored, revision);
    return delete == null ? stored : Version.deleted(delete.revision(), delete.sub());
  }

  /// Whether a pending delete may hide any stored key of a range from a read at `revision`.
  public boolean mayHide(KeyRange range, long revision) {
    return !isEmpty()
        && all.stream()
            .anyMatch(delete -> delete.revision() <= revision && delete.range().overlaps(range));
  }

  /// Whether a single pending delete hides all stored keys of a range from a read at `revision`.
  ///
  /// @param lastChange a revision after which no live key of the range was changed
  public boolean hidesAll(KeyRange range, long lastChange, long revision) {
    return !isEmpty()
        && all.stream()
            .anyMatch(delete ->
                delete.lease() == 0
                    && lastChange < delete.revision()
                    && delete.revision() <= revision
                    && range.intersect(delete.range()).equals(range));
  }

  /// Wraps a walk so that it skips the keys that pending deletes have deleted at a revision.
  public Keys.Walk hideIn(Keys.Walk stored, long revision) {
    return isEmpty() ? stored : new Overlay(stored, revision, false);
  }

  /// Wraps a walk so that the keys that pending deletes have deleted appear with a delete as their
  /// last change.
  Keys.Walk markIn(Keys.Walk stored) {
    return isEmpty() ? stored : new Overlay(stored, Keys.NEWEST, true);
  }

  private final class Overlay extends Keys.AbstractWalk {
    private final Keys.Walk stored;
    private final long revision;
    private final boolean withDeleted;

    Overlay(Keys.Walk stored, long revision, boolean withDeleted) {
      this.stored = stored;
      this.revision = revision;
      this.withDeleted = withDeleted;
    }

    @Override
    public boolean next() {
      while (stored.next()) {
        var last = last(stored.key(), stored.version(), revision);
        if (withDeleted || !last.isDelete()) {
          return found(stored.key(), last);
        }
      }
      return false;
    }

    @Override
    public void close() {
      stored.close();
    }
  }
}
