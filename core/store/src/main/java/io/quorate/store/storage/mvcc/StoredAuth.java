package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;

/// Iterates over the records of the package `auth` in an engine. Initially before the first one.
public final class StoredAuth implements AutoCloseable {
  private final EngineView.Cursor cursor;
  private boolean begun;

  public StoredAuth(EngineView view) {
    cursor = view.cursor(Family.META, Layout.META_AUTH, Layout.META_AUTH_END);
  }

  /// Iterates over the records whose keys start with one byte.
  public StoredAuth(EngineView view, int kind) {
    cursor =
        view.cursor(
            Family.META,
            Layout.auth(Bytes.of(new byte[] {(byte) kind})),
            Layout.auth(Bytes.of(new byte[] {(byte) (kind + 1)})));
  }

  /// @return false at the end, also when called again
  public boolean next() {
    if (begun && cursor.isValid()) {
      cursor.next();
    }
    begun = true;
    return cursor.isValid();
  }

  public Bytes key() {
    return cursor.key().from(Layout.META_AUTH.length());
  }

  public Bytes value() {
    return cursor.value();
  }

  @Override
  public void close() {
    cursor.close();
  }
}
