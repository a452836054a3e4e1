package io.quorate.store.storage.mvcc;

import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import java.util.function.Consumer;

/// Iterates over what an engine holds about transactions across groups. Initially before the first
/// record.
public final class StoredTransactions implements AutoCloseable {
  private final EngineView.Cursor cursor;
  private boolean begun;

  public StoredTransactions(EngineView view) {
    cursor = view.cursor(Family.META, Layout.META_TRANSACTIONS, Layout.META_TRANSACTIONS_END);
  }

  /// Passes on all records.
  public static void read(EngineView view, Consumer<TransactionRecord> sink) {
    try (var stored = new StoredTransactions(view)) {
      while (stored.next()) {
        sink.accept(stored.record());
      }
    }
  }

  /// @return false at the end, also when called again
  public boolean next() {
    if (begun && cursor.isValid()) {
      cursor.next();
    }
    begun = true;
    return cursor.isValid();
  }

  public TransactionRecord record() {
    return Meta.transaction(cursor.value());
  }

  @Override
  public void close() {
    cursor.close();
  }
}
