package io.quorate.consensus.raft;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import java.util.List;

/// A follower: accepts entries from the leader of its term (thesis 3.5).
final class RaftFollower {
  private static final long NONE = -1;

  private final Raft raft;

  /// The index up to which this follower's log is known to match the log of the current term's
  /// leader. Entries beyond it must not be decided, even if the leader announces a higher decided
  /// index (R8).
  private long verified;

  /// The number of the latest heartbeat round in which the leader told this member that it is
  /// behind and must fetch entries itself. It is `NONE` while the leader sends it entries.
  private long behindInRound = NONE;

  RaftFollower(Raft raft) {
    this.raft = raft;
    this.verified = raft.log.decided();
  }

  void onNewTerm() {
    behindInRound = NONE;
    verified = raft.log.decided();
  }

  void onAppend(long now, ReplicaId from, RaftMessage.Append append, Effects out) {
    if (contradictsDecided(append)) {
      return;
    }
    onLeaderContact(now, from);
    behindInRound = NONE;
    var log = raft.log;
    var previous = append.previous();
    // A leader holds all decided entries (R6). So if the entry that precedes the new ones is
    // already decided on this follower, it is known to match the leader's log and is not checked.
    if (previous.index() > log.decided() && !log.matches(previous)) {
      long hint = Math.min(previous.index() - 1, log.lastIndex());
      hint = Math.max(log.lastUpToTerm(hint, previous.term()), log.decided());
      out.send(
          from,
          new RaftMessage.Conflict(
              raft.term(), append.round(), previous.index(), new Point(hint, log.termAt(hint))));
      return;
    }
    store(append.entries(), out);
    verified =
        Math.max(verified, Math.max(previous.index() + append.entries().size(), log.decided()));
    decideUpTo(append.decided(), out);
    long matched = Math.max(previous.index() + append.entries().size(), log.decided());
    out.sendDurably(from, new RaftMessage.Appended(raft.term(), append.round(), matched));
  }

  /// Whether an `Append` contradicts an entry that this follower has decided. A leader holds
  /// everything that was decided before its term (R6). So a contradiction means that a later leader
  /// has decided the entry, and that the sender is outdated, even if its term is the highest that
  /// this follower knows. The sender's entries must then not be appended, because the two logs
  /// differ (R4).
  private boolean contradictsDecided(RaftMessage.Append append) {
    var log = raft.log;
    var previous = append.previous();
    long index = Math.min(previous.index() + append.entries().size(), log.decided());
    if (index < Math.max(previous.index(), log.base().index())) {
      return false;
    }
    long term =
        index == previous.index()
            ? previous.term()
            : append.entries().get((int) (index - previous.index()) - 1).term();
    return term != log.termAt(index);
  }

  /// Appends new entries, and replaces the log from the first conflicting one. A repeated or old
  /// message removes nothing (thesis 3.5, step 3 of AppendEntries).
  private void store(List<Entry> entries, Effects out) {
    var log = raft.log;
    for (int i = 0; i < entries.size(); i++) {
      var entry = entries.get(i);
      if (entry.index() <= log.decided() || log.matches(entry.point())) {
        continue;
      }
      if (log.holds(entry.index())) {
        log.truncateFrom(entry.index());
      }
      var fresh = List.copyOf(entries.subList(i, entries.size()));
      fresh.forEach(log::append);
      out.journal(new RaftRecord.Log(entry.index(), fresh));
      return;
    }
  }

  private void decideUpTo(long leaderDecided, Effects out) {
    long upTo = Math.min(leaderDecided, verified);
    if (upTo > raft.log.decided()) {
      raft.decideUpTo(upTo, out);
    }
  }

  void onDecide(long now, ReplicaId from, RaftMessage.Decide decide, Effects out) {
    onLeaderContact(now, from);
    decideUpTo(decide.upTo(), out);
  }

  /// Decides up to an entry whose acknowledgements this replica has counted itself, without waiting
  /// for the leader. That is safe because the leader allows such counting only for entries of its
  /// own term (thesis 3.6.2).
  void onCounted(Input.Counted counted, Effects out) {
    if (counted.term() == raft.term()) {
      decideUpTo(counted.upTo(), out);
    }
  }

  Standing standing() {
    return new Standing(raft.term(), verified, Standing.NO_INDEX);
  }

  void onConfirm(long now, ReplicaId from, RaftMessage.Confirm confirm, Effects out) {
    onLeaderContact(now, from);
    out.send(from, new RaftMessage.Confirmed(raft.term(), confirm.round()));
  }

  void onBehind(long now, ReplicaId from, RaftMessage.Behind behind, Effects out) {
    onLeaderContact(now, from);
    behindInRound = behind.round();
    // The follower decides first, so that its replica does not fetch entries that it already holds.
    decideUpTo(behind.decided(), out);
    long decided = raft.log.decided();
    if (behind.decided() > decided) {
      out.behind(from, behind.decided());
    }
    out.send(from, new RaftMessage.Position(raft.term(), behind.round(), decided));
  }

  /// Handles a catch-up of the replica to the log position `point` like an installed snapshot
  /// (thesis 5.1, figure 5.3): later entries stay only if the log holds the entry at `point` (R15).
  /// If that entry has a later term, the member enters that term.
  ///
  /// A leader may still get the result of a catch-up that it requested as a follower. It holds
  /// everything decided before its term (R6). So if it lacks the point, a later leader has decided
  /// it, and this one steps down.
  void onCaughtUp(long now, Point point, Effects out) {
    var log = raft.log;
    if (point.term() > raft.term()) {
      raft.stepDown(now, point.term(), Reason.SUPERSEDED.cause(), out);
    }
    if (point.index() <= log.decided()) {
      return;
    }
    if (log.matches(point)) {
      log.decideUpTo(point.index());
    } else {
      if (raft.role() instanceof RaftLeader) {
        raft.stepDown(now, raft.term(), Reason.SUPERSEDED.cause(), out);
      }
      boolean dropped = log.lastIndex() > log.decided();
      log.resetTo(point);
      if (dropped) {
        out.journal(new RaftRecord.Log(point.index() + 1, List.of()));
      }
      verified = point.index();
    }
    verified = Math.max(verified, point.index());
    reportPosition(out);
  }

  /// Reports the progress of a catch-up to the leader at once, because under load the leader will
  /// soon drop from memory the entries that this member needs next.
  private void reportPosition(Effects out) {
    var leader = raft.leader();
    if (behindInRound != NONE && leader != null) {
      out.send(leader, new RaftMessage.Position(raft.term(), behindInRound, raft.log.decided()));
    }
  }

  private void onLeaderContact(long now, ReplicaId from) {
    require(
        !(raft.role() instanceof RaftLeader),
        "%s claims to lead term %d, which this member leads",
        from,
        raft.term());
    var leader = raft.leader();
    require(
        leader == null || leader.equals(from),
        "%s and %s both lead term %d",
        leader,
        from,
        raft.term());
    if (leader == null) {
      raft.follow(from);
    }
    raft.onLeaderMessage(now, from);
  }
}
