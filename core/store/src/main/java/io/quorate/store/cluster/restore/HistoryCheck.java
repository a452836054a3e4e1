package io.quorate.store.cluster.restore;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A query that checks whether each change in a [LoadPart] is consistent with the previous change
/// of the same key. A store relies on a consistent history: it stops if a key is created while it
/// exists.
public record HistoryCheck(LoadPart part) implements Query<Boolean> {
  @Override
  public @Nullable List<Bytes> keys() {
    return null;
  }

  @Override
  public Boolean answer(Keys state, long revision) {
    var newest = new TreeMap<Bytes, Version>();
    for (var change : part.changes()) {
      var before = newest.put(change.key(), change.version());
      if (!follows(
          change.version(), before != null ? before : state.last(change.key(), Keys.NEWEST))) {
        return false;
      }
    }
    return true;
  }

  /// Whether `next` is a possible successor of the previous change of its key.
  ///
  /// @param before the previous change of the key; null if there is none, or a compaction has
  ///   discarded it
  private static boolean follows(Version next, @Nullable Version before) {
    if (before == null) {
      return next.version() <= next.mod(); // each version takes a revision
    } else if (before.isDelete()) {
      return next.isCreation() && next.create() == next.mod();
    }
    return next.isDelete()
        || (next.version() == before.version() + 1 && next.create() == before.create());
  }
}
