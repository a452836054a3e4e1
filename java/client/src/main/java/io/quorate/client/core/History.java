package io.quorate.client.core;

import java.util.function.Consumer;

/// One lifetime of a group's data, from its creation or restore to its deletion or replacement.
/// Revisions, leases and sessions are meaningful only within one history.
public final class History {
  /// A task that is cancelled when this history ends, that is, when the group's data are deleted or
  /// replaced.
  private final Task life;

  private volatile long seenRevision;

  History(Task life) {
    this.life = life;
  }

  /// The highest revision that a response or event has shown. Sequential reads see at least this
  /// revision. Any thread may call this.
  public long seenRevision() {
    return seenRevision;
  }

  public void onSeen(long revision) {
    seenRevision = Math.max(seenRevision(), revision);
  }

  /// Runs an action if this history ends, or the client stops, before a promise has ended.
  public void onEnd(Promise<?> during, Consumer<CallError> action) {
    life.onCancel(during, action);
  }

  void end(CallError why) {
    life.cancel(why);
  }
}
