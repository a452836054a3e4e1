package io.quorate.api.errors;

/// What a client can conclude from the failure of a write that it has sent.
public enum Consequence {
  /// The write has had no effect, and a retry would fail too.
  REFUSED,
  /// The write has had no effect. Another node or a later attempt may succeed.
  REFUSED_FOR_NOW,
  /// The write may have taken effect. Another node or a later attempt may answer.
  UNANSWERED,
  /// The write may have taken effect, and no node can tell any more.
  FORGOTTEN,
  /// The write took effect, but its result is lost.
  APPLIED;

  /// The consequence that a status code implies if nothing else is known about the error.
  public static Consequence of(Code code) {
    return switch (code) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> UNANSWERED;
      default -> REFUSED;
    };
  }
}
