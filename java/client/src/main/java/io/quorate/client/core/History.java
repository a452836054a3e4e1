package io.quorate.client.core;

import java.util.function.Consumer;

/// One lifetime of a group's data, from its creation or restore to its deletion or replacement.
/// Revisions, leases and sessions are meaningful only within one history.
public final class History {
  /// A task that is cancelled when this history ends, that is, when the group's data are deleted or
  /// replaced.
  private final Task life;

  private volatile long seenRevision;

  /// The lowest revision that the client's last early commit can get; 0 if it has made none. It is
  /// kept apart from the seen revision, because the group may not have reached it yet, which would
  /// look as if its data were replaced.
  private long earlyRevision;

  History(Task life) {
    this.life = life;
  }

  /// The highest revision that a response or event has shown. Any thread may call this.
  public long seenRevision() {
    return seenRevision;
  }

  public void onSeen(long revision) {
    seenRevision = Math.max(seenRevision(), revision);
  }

  /// Notes the least revision in the early answer to a commit.
  public void onEarlyCommit(long leastRevision) {
    earlyRevision = Math.max(earlyRevision, leastRevision);
  }

  long earlyRevision() {
    return earlyRevision;
  }

  /// The revision that a sequential read waits for. A replica that has reached it has applied each
  /// commit of this client, or has locked its keys.
  long readFloor() {
    return Math.max(seenRevision, earlyRevision);
  }

  /// Runs an action if this history ends, or the client stops, before a promise has ended.
  public void onEnd(Promise<?> during, Consumer<CallError> action) {
    life.onCancel(during, action);
  }

  void end(CallError why) {
    life.cancel(why);
  }
}
