package io.quorate.api.errors;

/// What follows from the failure of a write that was sent.
public enum Consequence {
  /// It has had no effect, and a repetition would fail too.
  REFUSED,
  /// It has had no effect. Another node or a later attempt may succeed.
  REFUSED_FOR_NOW,
  /// It may have taken effect. Another node or a later attempt may answer.
  UNANSWERED,
  /// It may have taken effect, and no node can tell any more.
  FORGOTTEN,
  /// It took effect, but its result is lost.
  APPLIED;

  /// What a status code says by itself.
  public static Consequence of(Code code) {
    return switch (code) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> UNANSWERED;
      default -> REFUSED;
    };
  }
}
