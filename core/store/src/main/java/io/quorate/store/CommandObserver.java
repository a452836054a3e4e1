package io.quorate.store;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Outcome;

/// Observes the commands that a store applies. All calls come from the store's loop.
public interface CommandObserver {
  /// Called before the store applies a command, which may be invalid.
  void onCommandStart(Bytes command);

  void onCommandEnd(Outcome outcome);

  /// Called when the store is deleted. No command follows.
  void onDelete();
}
