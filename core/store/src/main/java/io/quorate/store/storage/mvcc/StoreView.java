package io.quorate.store.storage.mvcc;

import io.quorate.store.storage.engine.EngineView;

/// A fixed state of the store.
///
/// @param revisions the revisions of this state. Reads at an explicit revision are checked against
///   them, because a compaction may have been applied since the read was requested
public record StoreView(EngineView engine, EngineKeys keys, Meta.Revisions revisions) {
  public static StoreView of(EngineView engine) {
    var keys = new EngineKeys(engine, PendingDeletes.of(engine));
    return new StoreView(engine, keys, Meta.revisions(engine));
  }
}
