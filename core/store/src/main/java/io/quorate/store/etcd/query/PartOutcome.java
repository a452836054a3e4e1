package io.quorate.store.etcd.query;

import io.quorate.api.errors.Failure;

/// The result of reading a part of a range.
public sealed interface PartOutcome permits RangePart, PartOutcome.Failed {
  /// Reading a part of the range has failed. No further parts follow.
  record Failed(Failure failure) implements PartOutcome {}
}
