package io.quorate.store.storage.mvcc;

import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;

/// Iterates over the leases in an engine, by id. Initially before the first one.
public final class StoredLeases implements AutoCloseable {
  private final EngineView.Cursor cursor;
  private boolean begun;

  public StoredLeases(EngineView view) {
    cursor = view.cursor(Family.META, Layout.META_LEASES, Layout.META_LEASES_END);
  }

  /// @return false at the end, also when called again
  public boolean next() {
    if (begun && cursor.isValid()) {
      cursor.next();
    }
    begun = true;
    return cursor.isValid();
  }

  public long id() {
    return Layout.lease(cursor.key());
  }

  /// In seconds.
  public long ttlSeconds() {
    return lease().ttlSeconds();
  }

  public Meta.Lease lease() {
    return Meta.lease(cursor.value());
  }

  @Override
  public void close() {
    cursor.close();
  }
}
