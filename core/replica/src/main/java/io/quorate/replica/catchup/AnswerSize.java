package io.quorate.replica.catchup;

import io.quorate.replica.messages.ReplicaMessage;

/// Chooses how much a replica that catches up asks for at a time. Heartbeats wait behind an answer,
/// so it must cross the link well within an election timeout.

final class AnswerSize {
  private static final int MIN_BYTES = 8 << 10;
  private static final int FIRST_BYTES = 64 << 10;
  private static final int GROWTH = 4;

  private final long goalNanos;

  private int bytes = FIRST_BYTES;
  private long askedAt;

  /// The shortest time that any answer has taken. It stands for the distance, which smaller answers
  /// do not shorten.
  private long fastestNanos = Long.MAX_VALUE;

  AnswerSize(long electionTimeoutNanos) {
    this.goalNanos = electionTimeoutNanos / 4;
  }

  /// A new request leaves now.
  ///
  /// @return the size to ask for
  int onRequest(long now) {
    askedAt = now;
    return bytes;
  }

  int bytes() {
    return bytes;
  }

  /// The size for entries, which the replica holds in memory until it has applied them.
  int entryBytes() {
    return Math.min(bytes, ReplicaMessage.MAX_ANSWER_BYTES);
  }

  void onAnswer(long now, long answerBytes) {
    long tookNanos = Math.max(1, now - askedAt);
    fastestNanos = Math.min(fastestNanos, tookNanos);
    long allowedNanos = goalNanos + Math.min(fastestNanos, goalNanos);
    long fitting = answerBytes * allowedNanos / tookNanos;
    if (tookNanos > allowedNanos || fitting > bytes) {
      bytes =
          Math.clamp(
              Math.min(fitting, (long) GROWTH * bytes), MIN_BYTES, ReplicaMessage.MAX_PIECE_BYTES);
    }
  }

  /// How much longer than usual an answer may be under way, because it is larger than the replica
  /// has asked for. An entry or a value is never cut.
  static long extraNanos(long answerBytes, int askedBytes) {
    return Math.clamp(answerBytes / askedBytes - 1, 0, 45) * 1_000_000_000L;
  }
}
