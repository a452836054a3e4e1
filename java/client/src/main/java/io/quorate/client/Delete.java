package io.quorate.client;

/// Deletes the keys of a range.
///
/// @param previous whether to return the deleted keys and values
public record Delete(KeyRange range, boolean previous) implements Operation {

  public static Delete of(KeyRange range) {
    return new Delete(range, false);
  }

  public Delete previous(boolean isReturned) {
    return new Delete(range, isReturned);
  }
}
