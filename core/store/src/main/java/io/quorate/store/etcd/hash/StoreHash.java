package io.quorate.store.etcd.hash;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.List;

/// A hash over the store's content up to a revision. It is the same on all replicas and engines and
/// after a restart, no matter how many compacted versions have been purged.
///
/// @param hash CRC-32C
/// @param compacted the compacted revision; -1 before the first compaction
/// @param revision the last included revision. Hashes are comparable only if `compacted` and
///   `revision` are the same
/// @param newest the store's newest revision at that moment
public record StoreHash(int hash, long compacted, long revision, long newest)
    implements HashOutcome {
  public static StoreHash of(StoreView state) {
    try (var walk = new HashWalk(state, Piece.whole(state.revisions().newest()))) {
      while (walk.proceed()) {}
      return walk.hash(List.of());
    }
  }

  /// Returns a copy of this hash that reports `later` as the store's newest revision.
  StoreHash seenAt(long later) {
    return new StoreHash(hash, compacted, revision, later);
  }

  /// The body of a `HashKVResponse`, without its header.
  public Bytes body() {
    return Responses.hash(Integer.toUnsignedLong(hash), compacted, revision);
  }
}
