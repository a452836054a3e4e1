package io.quorate.consensus.shared;

import io.quorate.consensus.Links;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import java.util.function.ToLongFunction;

/// Tells a leader when to step down because no quorum answers (Raft thesis 6.2). A voter has more
/// time while its answers may wait in a [backlog][Links#backlogNanos].
public final class QuorumContact {
  private final Self self;
  private final Quorum quorum;
  private long checkAt;

  public QuorumContact(Self self, Quorum quorum, long now) {
    this.self = self;
    this.quorum = quorum;
    this.checkAt = now + self.timing().electionNanos();
  }

  /// Whether no deciding quorum was heard within `patience` nanoseconds.
  ///
  /// @param lastHeard when each other voter was last heard
  public boolean isLost(long now, long patience, ToLongFunction<ReplicaId> lastHeard) {
    if (now < checkAt) {
      return false;
    }
    checkAt = patience + lastContact(now, lastHeard);
    if (now >= checkAt) {
      long withBacklog =
          lastContact(now, id -> lastHeard.applyAsLong(id) + self.links().backlogNanos(id.node()));
      checkAt = Math.min(patience + withBacklog, now + self.timing().heartbeatNanos());
    }
    return now >= checkAt;
  }

  private long lastContact(long now, ToLongFunction<ReplicaId> lastHeard) {
    return quorum.decidedUpTo(id -> id.equals(self.id()) ? now : lastHeard.applyAsLong(id));
  }

  public long nextDeadline() {
    return checkAt;
  }
}
