package io.quorate.replica.catchup;

import io.quorate.replica.messages.ReplicaMessage;

/// Chooses how many bytes a replica that catches up asks for at a time: its *window*. Heartbeats
/// queue behind the data in flight, so a whole window must cross the link well within an election
/// timeout.
///
/// From a distant source, the window is requested as several pieces. Whenever a piece is stored,
/// another one is requested, so the link is not idle while a request travels. A large window from a
/// near source is split too, so that the source reads one piece while another one travels.
final class AnswerSize {
  private static final int MIN_BYTES = 8 << 10;
  private static final int FIRST_BYTES = 64 << 10;
  private static final int GROWTH = 4;

  /// The round-trip time that adds one more concurrent request for a piece of a state image. The
  /// number of pieces in flight is one, plus the round-trip time to the sending replica divided by
  /// this interval.
  private static final long NANOS_PER_PIECE = 10_000_000;

  /// The size that each piece of a state image must still have if the bytes that may be in flight
  /// from a nearby replica are split over several concurrent requests. If the pieces would be
  /// smaller, these bytes are not split.
  private static final int NEAR_PIECE_BYTES = 1 << 20;

  /// A request in flight: the time at which it was sent, and the total number of bytes that had
  /// been received by then.
  record Request(long at, long receivedBytes) {}

  private final long goalNanos;
  private int window = FIRST_BYTES;
  private long receivedBytes;

  /// The shortest time that any answer has taken. It estimates the latency of the link, which
  /// smaller answers would not reduce.
  private long fastestNanos = Long.MAX_VALUE;

  AnswerSize(long electionTimeoutNanos) {
    this.goalNanos = electionTimeoutNanos / 4;
  }

  /// Notes that a request is being sent, and returns the record from which the rate of its answer
  /// is later measured.
  Request onRequest(long now) {
    return new Request(now, receivedBytes);
  }

  /// Returns how many pieces of a state image to request at a time. A longer round trip leads to
  /// more pieces. A link with little bandwidth also answers slowly, but gets only one piece,
  /// because few bytes may be in flight on it.
  ///
  /// @param most the maximum number of pieces that the source allows
  /// @param imageBytes the size of the image, as offered. An image that may be in flight as a whole
  ///   is split only if the round trip is long
  int pieces(int most, long imageBytes) {
    int overlapping = imageBytes > window ? window / NEAR_PIECE_BYTES : 1;
    return Math.clamp(overlapping, piecesForDistance(most), most);
  }

  private int piecesForDistance(int most) {
    return Math.clamp(Math.min(1 + fastestNanos / NANOS_PER_PIECE, window / FIRST_BYTES), 1, most);
  }

  /// Returns the size of each piece of a state image if the bytes that may be in flight are split
  /// into `pieces` pieces.
  int pieceBytes(int pieces) {
    return Math.min(window / pieces, ReplicaMessage.MAX_PIECE_BYTES);
  }

  /// The maximum size of an answer with entries. The replica holds them in memory until it has
  /// applied them.
  int entryBytes() {
    return Math.min(window, ReplicaMessage.MAX_ANSWER_BYTES);
  }

  /// Adjusts the number of bytes that may be in flight, after an answer has arrived. The rate of
  /// the link is estimated from all answers that have arrived since this one was requested.
  void onAnswer(Request asked, long now, long answerBytes) {
    receivedBytes += answerBytes;
    long tookNanos = Math.max(1, now - asked.at);
    fastestNanos = Math.min(fastestNanos, tookNanos);
    long allowedNanos = goalNanos + Math.min(fastestNanos, goalNanos);
    long arrived = receivedBytes - asked.receivedBytes;
    long fitting = arrived * allowedNanos / tookNanos;
    if (tookNanos > allowedNanos || fitting > window) {
      long grown = Math.max(window, GROWTH * Math.min(window, arrived));
      window =
          Math.clamp(
              Math.min(fitting, grown),
              MIN_BYTES,
              piecesForDistance(ReplicaMessage.MAX_PIECES) * ReplicaMessage.MAX_PIECE_BYTES);
    }
  }

  /// How much longer than usual an answer may be under way if it is larger than the replica has
  /// asked for. That happens because an entry or a value is never split.
  static long extraNanos(long answerBytes, int askedBytes) {
    return Math.clamp(answerBytes / askedBytes - 1, 0, 45) * 1_000_000_000L;
  }
}
