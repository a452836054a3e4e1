package io.quorate.server.rocksdb;

import io.quorate.store.storage.engine.EngineException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Converts RocksDB's exceptions to the store's `EngineException`.
final class RocksErrors {
  private RocksErrors() {}

  /// Wraps an error in an `EngineException`, which counts as damage if RocksDB reports corruption.
  ///
  /// @param what the operation that has failed
  static EngineException of(String what, Exception cause) {
    boolean isDamage = has(cause, Status.Code.Corruption);
    return new EngineException(what + ": " + cause.getMessage(), cause, isDamage);
  }

  static boolean has(Exception cause, Status.Code code) {
    return cause instanceof RocksDBException e
        && e.getStatus() != null
        && e.getStatus().getCode() == code;
  }

  static EngineException ofRead(RocksDBException cause) {
    return of("the store cannot be read", cause);
  }
}
