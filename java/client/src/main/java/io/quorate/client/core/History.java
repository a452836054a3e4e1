package io.quorate.client.core;

import java.util.function.Consumer;

/// The data of a group between its creation or restore and its end. Revisions, leases and sessions
/// have a meaning in one history only.
public final class History {
  /// Is cancelled when the history ends.
  private final Task life;

  private long seenRevision;

  History(Task life) {
    this.life = life;
  }

  /// The highest revision that a response or event has shown. Sequential reads see it.
  long seenRevision() {
    return seenRevision;
  }

  public void onSeen(long revision) {
    seenRevision = Math.max(seenRevision, revision);
  }

  /// Runs an action if this history ends, or the client stops, before a promise has ended.
  public void onEnd(Promise<?> during, Consumer<CallError> action) {
    life.onCancel(during, action);
  }

  void end(CallError why) {
    life.cancel(why);
  }
}
