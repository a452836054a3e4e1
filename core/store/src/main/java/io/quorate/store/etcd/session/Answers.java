package io.quorate.store.etcd.session;

import static io.quorate.base.InvariantException.require;

import io.quorate.api.errors.WriteLimits;
import io.quorate.store.etcd.request.Outcome.Settled;
import org.jspecify.annotations.Nullable;

/// The stored answers of a session. Their sequence numbers are at most
/// [WriteLimits#MAX_UNACKNOWLEDGED] above the acknowledged number, so a ring buffer of that size
/// has a slot for each.
final class Answers {
  /// Receives stored answers, in the order of their sequence numbers.
  interface Sink {
    void answer(long number, Settled answer);
  }

  private static final int FIRST_SIZE = 8;

  /// The ring buffer of the answers, indexed by sequence number. Its size is a power of two.
  private @Nullable Settled[] ring = new Settled[FIRST_SIZE];

  /// For each slot of the ring buffer, whether its answer has been flushed.
  private boolean[] isFlushed = new boolean[FIRST_SIZE];

  private long acknowledged;

  Answers(long acknowledged) {
    this.acknowledged = acknowledged;
  }

  /// Returns the sequence number up to which the client needs no more answers.
  long acknowledged() {
    return acknowledged;
  }

  private int place(long number) {
    return (int) number & (ring.length - 1);
  }

  /// Returns the answer with the given sequence number; null if none is stored.
  ///
  /// @param number must be above the acknowledged number
  @Nullable Settled get(long number) {
    return number - acknowledged > ring.length ? null : ring[place(number)];
  }

  /// Stores the answer with the given sequence number.
  ///
  /// @param number must be above the acknowledged number
  void put(long number, Settled answer) {
    require(
        number > acknowledged && number - acknowledged <= WriteLimits.MAX_UNACKNOWLEDGED,
        "answer %s is stored, but %s is acknowledged",
        number,
        acknowledged);
    while (number - acknowledged > ring.length) {
      grow();
    }
    ring[place(number)] = answer;
    isFlushed[place(number)] = false;
  }

  private void grow() {
    var smaller = ring;
    var flushed = isFlushed;
    ring = new Settled[2 * smaller.length];
    isFlushed = new boolean[ring.length];
    for (int ahead = 1; ahead <= smaller.length; ahead++) {
      long number = acknowledged + ahead;
      int before = (int) number & (smaller.length - 1);
      ring[place(number)] = smaller[before];
      isFlushed[place(number)] = flushed[before];
    }
  }

  /// Whether [#flush] has passed on the answer, so that the storage engine has it or will get it.
  ///
  /// @param number the sequence number of an answer that is stored here
  boolean isFlushed(long number) {
    return isFlushed[place(number)];
  }

  /// Passes on the answers that were added since the last call, and marks them as flushed.
  void flush(Sink fresh) {
    forEach((number, answer) -> {
      if (!isFlushed(number)) {
        isFlushed[place(number)] = true;
        fresh.answer(number, answer);
      }
    });
  }

  /// Removes the answers up to the sequence number `upTo`, which the client has acknowledged.
  ///
  /// @param removed receives them
  void acknowledge(long upTo, Sink removed) {
    pass(upTo, removed);
    for (int ahead = 1; ahead <= placesUpTo(upTo); ahead++) {
      ring[place(acknowledged + ahead)] = null;
    }
    acknowledged = upTo;
  }

  void forEach(Sink sink) {
    pass(Long.MAX_VALUE, sink);
  }

  /// Passes the stored answers up to the sequence number `upTo` to `sink`.
  void pass(long upTo, Sink sink) {
    for (int ahead = 1; ahead <= placesUpTo(upTo); ahead++) {
      long number = acknowledged + ahead;
      var answer = ring[place(number)];
      if (answer != null) {
        sink.answer(number, answer);
      }
    }
  }

  /// Returns how many slots of the ring buffer cover the unacknowledged sequence numbers up to
  /// `number`. Loops count slots instead of sequence numbers, because a number may be
  /// [Long#MAX_VALUE] and the loop would overflow.
  private int placesUpTo(long number) {
    return Math.clamp(number - acknowledged, 0, ring.length);
  }
}
