package io.quorate.store.etcd.request;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyRange;

/// A condition of a transaction: compares a stored property of a key with a given operand.
///
/// @param number operand for a numeric target; 0 if the request has none of the target's kind
/// @param value operand for [Target#VALUE]; empty if the request has none
public record Compare(
    Result result, Target target, Bytes key, Bytes rangeEnd, long number, Bytes value) {

  /// The relation that must hold between the stored value and the operand.
  public enum Result {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL,
    /// A relation that this version does not know. A compare with it always holds.
    UNKNOWN
  }

  /// The property to compare.
  public enum Target {
    VERSION,
    CREATE,
    MOD,
    VALUE,
    LEASE,
    /// A target that this version does not know. It always counts as equal to the operand.
    UNKNOWN
  }

  public KeyRange keys() {
    return KeyRange.of(key, rangeEnd);
  }

  /// Whether the condition holds.
  ///
  /// @param order of the stored value and the operand: negative if the stored value is less
  public boolean accepts(int order) {
    return switch (result) {
      case EQUAL -> order == 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case NOT_EQUAL -> order != 0;
      case UNKNOWN -> true;
    };
  }
}
