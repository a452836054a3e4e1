package io.quorate.client;

import java.util.Optional;

/// Reads and writes keys. Code that takes this interface works with a [QuorateClient] and under the
/// [guard][Guarded] of a lock.
public interface KeyValues {

  PutResult put(Put put);

  Found get(Query query);

  DeleteResult delete(Delete delete);

  TransactionResult transact(Transaction transaction);

  /// Stores a text under a key.
  default PutResult put(String key, String value) {
    return put(Put.of(key, value));
  }

  /// Returns a key with its value and revisions; empty if it does not exist.
  default Optional<KeyValue> get(String key) {
    return get(Query.of(KeyRange.single(key))).keyValues().stream().findFirst();
  }

  /// Deletes a key.
  ///
  /// @return whether it existed
  default boolean delete(String key) {
    return delete(Delete.of(KeyRange.single(key))).deleted() > 0;
  }

  /// Begins a [Transaction] that is written as a chain of calls.
  default TransactionBuilder txn() {
    return new TransactionBuilder(this);
  }
}
