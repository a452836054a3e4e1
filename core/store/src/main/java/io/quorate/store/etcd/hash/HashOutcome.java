package io.quorate.store.etcd.hash;

import io.quorate.api.errors.Failure;

/// The result of a request for the store's hash.
public sealed interface HashOutcome permits StoreHash, HashOutcome.Failed {
  record Failed(Failure failure) implements HashOutcome {}
}
