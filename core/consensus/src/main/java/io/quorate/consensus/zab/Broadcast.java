package io.quorate.consensus.zab;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Effects;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.shared.DecisionNotices;
import io.quorate.consensus.zab.ZabMessage.Ack;
import io.quorate.consensus.zab.ZabMessage.Said;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Phase 3 of a leader (DSN 2011, section IV-A): a two-phase commit without aborts. The leader
/// proposes entries in order, and commits them in order once a quorum has acknowledged them.
///
/// An entry's zxid is (epoch, index). Only entries of the leader's own epoch are committed here.
/// Older ones were committed when the epoch was established (Z8), so a new epoch needs no no-op.
final class Broadcast {

  private final Zab zab;
  private final long epoch;
  private final Map<ReplicaId, LearnerHandler> learners;
  private final DecisionNotices notices = new DecisionNotices();

  /// The index of the last journaled entry. Later entries were proposed in this step.
  private long journaled;

  /// The index up to which the leader itself holds the history durably.
  private long ackedHere;

  Broadcast(Zab zab, long epoch, Map<ReplicaId, LearnerHandler> learners) {
    this.zab = zab;
    this.epoch = epoch;
    this.learners = learners;
    this.journaled = zab.history.lastIndex();
  }

  boolean isEnding() {
    return zab.history.stopSign() != Long.MAX_VALUE;
  }

  void propose(Payload payload, Effects out) {
    var history = zab.history;
    if (isEnding()) {
      out.refused(payload, Refusal.ENDING);
    } else if (history.undecidedBytes() + payload.size() > zab.self.limits().undecidedBytes()
        && history.undecidedBytes() > 0) {
      out.refused(payload, Refusal.FULL);
    } else {
      var zxid = new Point(history.lastIndex() + 1, epoch);
      require(zxid.term() >= history.last().term(), "%s proposed after %s", zxid, history.last());
      history.append(new Entry(zxid.index(), zxid.term(), payload));
    }
  }

  /// Handles the ACK that the leader sends to itself once its entries are durable.
  void onOwnAck(long upTo, Effects out) {
    ackedHere = Math.max(ackedHere, upTo);
    commit(out);
  }

  /// Commits the entries that a quorum holds durably.
  void commit(Effects out) {
    long upTo = zab.quorum.decidedUpTo(id -> id.equals(zab.self.id()) ? ackedHere : acked(id));
    long before = zab.history.decided();
    if (upTo > before) {
      zab.decideUpTo(upTo, out);
      notice(before + 1, out);
    }
  }

  private long acked(ReplicaId id) {
    var learner = learners.get(id);
    return learner == null ? 0 : learner.acked;
  }

  private void notice(long from, Effects out) {
    var history = zab.history;
    notices.onDecided(
        zab.now(),
        Math.max(from, history.base().index() + 1),
        history.decided(),
        history::entry,
        id -> tellCommitted(learners.get(id), out));
  }

  void onAwaits(Input.Awaits wish) {
    notices.onAwaits(wish);
  }

  void tellAwaiting(Effects out) {
    notices.tellAwaiting(zab.history.decided(), id -> tellCommitted(learners.get(id), out));
  }

  /// Sends COMMIT-LD with the latest committed index, which the follower may not have acknowledged
  /// yet.
  void commitLeader(LearnerHandler learner, Effects out) {
    learner.committedTold = zab.history.decided();
    say(learner, new Said.CommitLeader(zab.history.decided()), out);
  }

  private void tellCommitted(@Nullable LearnerHandler learner, Effects out) {
    if (learner != null
        && learner.state == LearnerHandler.State.BROADCASTING
        && learner.committedTold < zab.history.decided()) {
      learner.committedTold = zab.history.decided();
      say(learner, new Said.Commit(zab.history.decided()), out);
    }
  }

  void tellAllCommitted(Effects out) {
    notices.onAllTold();
    learners.values().forEach(learner -> tellCommitted(learner, out));
  }

  void tick(Effects out) {
    if (notices.isDue(zab.now())) {
      tellAllCommitted(out);
    }
  }

  /// Journals all proposals of this step in one record, while they are sent to the followers.
  void journal(Effects out) {
    var history = zab.history;
    if (history.lastIndex() > journaled) {
      out.journal(
          new ZabRecord.History(journaled + 1, history.range(journaled + 1, history.lastIndex())));
      journaled = history.lastIndex();
      out.sendDurably(zab.self.id(), new Ack(Link.SELF, epoch, journaled));
    }
  }

  /// Sends proposals to a learner, within its limit.
  ///
  /// @return false if the learner lacks entries that the leader no longer holds in memory
  boolean propose(LearnerHandler learner, Effects out) {
    var history = zab.history;
    if (learner.next <= history.base().index()) {
      return false;
    }
    while (learner.next <= history.lastIndex()
        && learner.maySend(zab.self.limits().inFlightBytes())) {
      var entries = history.slice(learner.next, zab.self.limits().messageBytes());
      learner.committedTold = Math.max(learner.committedTold, history.decided());
      say(learner, new Said.Propose(entries, history.decided()), out);
      learner.onSent(entries.getLast().index(), Entry.size(entries));
    }
    return true;
  }

  private void say(LearnerHandler learner, Said said, Effects out) {
    learner.say(said, epoch, zab.now(), out);
  }

  /// Ends the leadership. Entries that were not journaled yet are dropped, and their proposals
  /// rejected.
  void end(Effects out) {
    var history = zab.history;
    if (history.lastIndex() > journaled) {
      var unsaid = history.range(journaled + 1, history.lastIndex());
      history.truncateFrom(journaled + 1);
      for (var entry : unsaid) {
        out.refused(entry.payload(), Refusal.NOT_LEADER);
      }
    }
  }

  long nextDeadline() {
    return notices.nextDeadline();
  }
}
