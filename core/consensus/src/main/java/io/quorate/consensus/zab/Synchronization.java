package io.quorate.consensus.zab;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.zab.ZabMessage.AckLeader;
import io.quorate.consensus.zab.ZabMessage.Said;
import java.util.Set;
import java.util.TreeSet;

/// Phase 2 of a leader (DSN 2011, section IV-A): brings followers to its own history. Once a quorum
/// holds this history durably and has entered the epoch, the initial history is committed and the
/// epoch is established.
///
/// Followers that join later are synchronized in the same way. PROPOSE continues where DIFF ended,
/// so a follower neither misses an entry nor gets one twice.
final class Synchronization {
  private final Zab zab;
  private final long epoch;
  private final Set<ReplicaId> acked = new TreeSet<>();

  /// The index of the last entry of the epoch's initial history, which is the leader's history when
  /// synchronization begins.
  private final long initialEnd;

  private boolean entered;

  Synchronization(Zab zab, long epoch) {
    this.zab = zab;
    this.epoch = epoch;
    this.initialEnd = zab.history.lastIndex();
  }

  /// Sets the leader's own currentEpoch to the new epoch. This is the last effect of the step, so
  /// that NEWLEADER does not wait for the leader's disk. The leader counts itself towards the
  /// quorum once the record of the epoch is durable.
  void enter(Effects out) {
    if (!entered) {
      entered = true;
      zab.epochs.enter(epoch);
      zab.epochs.save(out);
      out.sendDurably(zab.self.id(), new AckLeader(Link.SELF, epoch));
    }
  }

  long initialEnd() {
    return initialEnd;
  }

  /// Synchronizes a follower or observer by sending TRUNC, DIFF and NEWLEADER. If the last point
  /// that both histories share is no longer in memory, the leader asks the member to catch up
  /// instead.
  void bring(LearnerHandler learner, Effects out) {
    var history = zab.history;
    var common = Histories.common(history, learner.ends);
    if (common == null) {
      leaveBehind(learner, out);
      return;
    }
    if (common.index() < learner.ends.getLast().index()) {
      say(learner, new Said.Trunc(common), out);
    }
    learner.next = common.index() + 1;
    while (learner.next <= history.lastIndex()) {
      var entries = history.slice(learner.next, zab.self.limits().messageBytes());
      say(learner, new Said.Diff(entries), out);
      learner.next = entries.getLast().index() + 1;
    }
    learner.synchronizedTo = history.lastIndex();
    learner.state = LearnerHandler.State.SYNCHRONIZING;
    say(learner, new Said.NewLeader(), out);
  }

  void leaveBehind(LearnerHandler learner, Effects out) {
    learner.state = LearnerHandler.State.BEHIND;
    say(learner, new Said.Behind(zab.history.decided()), out);
  }

  private void say(LearnerHandler learner, Said said, Effects out) {
    learner.say(said, epoch, zab.now(), out);
  }

  /// Handles an ACK-LD, by which a member confirms that it durably holds the leader's history.
  ///
  /// @return whether the epoch is established
  boolean onAckLeader(ReplicaId from) {
    acked.add(from);
    return zab.quorum.decides(acked::contains);
  }
}
