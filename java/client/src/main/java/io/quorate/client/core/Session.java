package io.quorate.client.core;

import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.AcknowledgeRequest;
import io.quorate.api.quorate.SessionsGrpc;

/// The sequence numbers of one session. `docs/reference/sessions.md` describes the protocol.
final class Session {
  private static final long IDLE = 5 * Loop.SECOND;

  /// The maximum number of a session's writes that may be unacknowledged. The store accepts
  /// sequence numbers only up to this much above the acknowledged one.
  private static final int MAX_OPEN = WriteLimits.MAX_UNACKNOWLEDGED;

  private final String id;
  private final Task background;

  /// A ring buffer that records, for each recent sequence number, whether its write has ended. At
  /// most [#MAX_OPEN] writes are open, so each has a slot.
  private final boolean[] hasEnded = new boolean[MAX_OPEN];

  private long last;
  private long acknowledged;

  /// The acknowledged sequence number at the time when the latest write began. Each write carries
  /// that number to the store, which then drops the answers up to it.
  private long told;

  private boolean isAcknowledgementPlanned;

  /// Creates the client's state for a session that the store has opened.
  ///
  /// @param background a task that ends with the session's lease
  Session(String id, Task background) {
    this.id = id;
    this.background = background;
  }

  String id() {
    return id;
  }

  long acknowledged() {
    return acknowledged;
  }

  boolean hasRoom() {
    return last - acknowledged < MAX_OPEN;
  }

  boolean isIdle() {
    return last == acknowledged;
  }

  long takeNumber() {
    told = acknowledged;
    hasEnded[place(++last)] = false;
    return last;
  }

  private static int place(long number) {
    return (int) (number % MAX_OPEN);
  }

  /// Marks a write as ended. Once its number is acknowledged, a late attempt of that write can no
  /// longer take effect.
  void end(long number) {
    hasEnded[place(number)] = true;

    while (acknowledged < last && hasEnded[place(acknowledged + 1)]) {
      acknowledged++;
    }
    if (isIdle() && last - told > 1 && !isAcknowledgementPlanned) {
      isAcknowledgementPlanned = true;
      background.after(IDLE, this::acknowledge);
    }
  }

  /// Tells the store in a separate call that the latest answers are no longer needed. Usually the
  /// next write carries that acknowledgement. The separate call covers a burst of writes that no
  /// further write follows, so that an idle session keeps at most one answer in the store.
  private void acknowledge() {
    isAcknowledgementPlanned = false;

    if (isIdle() && last - told > 1) {
      var request = AcknowledgeRequest.newBuilder().setSession(id).setAcknowledged(last).build();
      background.restarted().write(SessionsGrpc.getAcknowledgeMethod(), request);
    }
  }
}
