package io.quorate.store.etcd.query;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Keys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A read of the newest state that is not a request of etcd's API.
///
/// @param <T> its result
public interface Query<T> {
  /// Returns all keys whose versions and values the query reads. Returns null if the query scans
  /// ranges, or reads too much to run on the node loop.
  @Nullable List<Bytes> keys();

  /// Computes the result of the query from a state. The method must have no side effects, because
  /// it may be aborted and run again.
  ///
  /// @param revision the revision of the state
  T answer(Keys state, long revision);

  /// Returns the size of a result in bytes. A query whose results may be large overrides this
  /// method, so that a worker holds only a few large results at a time.
  default long bytesOf(T result) {
    return 0;
  }
}
