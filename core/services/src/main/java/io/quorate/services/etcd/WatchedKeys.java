package io.quorate.services.etcd;

import io.quorate.api.WatchCreateRequest;
import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyRange;

/// The range of keys that a request to create a watcher refers to.
final class WatchedKeys {
  private static final Bytes FIRST_KEY = Bytes.of(new byte[1]);

  private WatchedKeys() {}

  /// Returns the range of keys that a watcher is asked to watch. An empty key stands for the
  /// smallest possible key.
  static KeyRange of(WatchCreateRequest request) {
    var key = request.getKey().isEmpty() ? FIRST_KEY : Bytes.of(request.getKey().toByteArray());
    return KeyRange.of(key, Bytes.of(request.getRangeEnd().toByteArray()));
  }
}
