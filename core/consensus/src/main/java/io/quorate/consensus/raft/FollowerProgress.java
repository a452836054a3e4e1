package io.quorate.consensus.raft;

import io.quorate.consensus.ReplicaId;
import java.util.ArrayDeque;

/// A leader's view of another member, and the flow control towards it (thesis 3.5, 10.2.1).
final class FollowerProgress {
  enum State {
    /// The leader searches for the last entry that matches the member's log, and sends only one
    /// message at a time.
    PROBING,
    /// The state in which the member's log matches the leader's. Messages are pipelined, up to a
    /// limit in bytes.
    STREAMING,
    /// The state of a member that lacks entries which the leader no longer holds in memory. The
    /// member's replica fetches them by catching up.
    BEHIND
  }

  private record Sent(long last, long bytes) {}

  final ReplicaId id;
  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private long inFlightBytes;

  State state = State.PROBING;

  /// The index of the next entry to send; always above [#matched].
  long next;

  /// The index up to which the member durably holds the leader's log. It never decreases within a
  /// term (R13).
  long matched;

  /// The number of the latest heartbeat round for confirming reads that the member has answered.
  long round;

  /// The decided index that the member was last told.
  long decidedTold;

  /// The member's decided index, as it has reported it in the state `BEHIND`.
  long position;

  /// In the state `PROBING`: whether a message with entries is in flight, and when it was sent.
  boolean probeSent;

  long probedAt;

  long lastSent;
  long lastHeard;

  FollowerProgress(ReplicaId id, long next, long now) {
    this.id = id;
    this.next = next;
    this.lastHeard = now;
    this.lastSent = Long.MIN_VALUE;
  }

  /// Whether entries may be sent now.
  boolean maySend(long inFlightLimit) {
    return switch (state) {
      case PROBING -> !probeSent;
      case STREAMING -> inFlightBytes < inFlightLimit;
      case BEHIND -> false;
    };
  }

  void onSent(long now, long last, long bytes) {
    if (state == State.PROBING) {
      probeSent = true;
      probedAt = now;
    } else {
      next = last + 1;
      inFlight.addLast(new Sent(last, bytes));
      inFlightBytes += bytes;
    }
  }

  /// Records that the member has acknowledged all entries up to `index`.
  void onAcknowledged(long index) {
    matched = Math.max(matched, index);
    next = Math.max(next, matched + 1);
    while (!inFlight.isEmpty() && inFlight.getFirst().last() <= index) {
      inFlightBytes -= inFlight.removeFirst().bytes();
    }
    if (state != State.STREAMING && next == matched + 1) {
      state = State.STREAMING;
    }
    probeSent = false;
  }

  /// Returns to the state `PROBING`, and searches for the last matching entry again from `next`.
  void probe(long next) {
    this.next = Math.max(next, matched + 1);
    state = State.PROBING;
    probeSent = false;
    inFlight.clear();
    inFlightBytes = 0;
  }

  void markBehind() {
    state = State.BEHIND;
    inFlight.clear();
    inFlightBytes = 0;
  }
}
