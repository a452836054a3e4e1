package io.quorate.consensus.shared;

import io.quorate.consensus.Effects;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// The read barriers of a leader, confirmed in rounds: Raft's ReadIndex (thesis 6.4), and its
/// equivalents in Multi-Paxos and Zab.
///
/// All waiting barriers share one round. New ones wait for the next round. Only answers to this
/// round or a later one count, so the messages that confirm a barrier were sent after it arrived
/// (R11, P12).
public final class ReadIndexRounds {
  private List<ReadId> collecting = new ArrayList<>();
  private List<ReadId> underWay = new ArrayList<>();
  private long underWayIndex;
  private long round;
  private long marked;

  /// Makes each later read index at least `index`, because the replica that proposed that entry may
  /// decide it before the leader does. See [io.quorate.consensus.Consensus#mark].
  public void mark(long index) {
    marked = Math.max(marked, index);
  }

  /// Returns the leader's read index, which is its decided index or the highest marked index,
  /// whichever is greater.
  public long index(long decided) {
    return Math.max(decided, marked);
  }

  public void ask(ReadId id) {
    collecting.add(id);
  }

  /// Whether a new confirmation round should begin: read barriers are waiting, and no round is in
  /// progress.
  public boolean wantRound() {
    return underWay.isEmpty() && !collecting.isEmpty();
  }

  /// Begins a round in which the voters confirm the leadership, for all waiting read barriers.
  ///
  /// @param decided the leader's decided index
  public void begin(long begun, long decided) {
    var swap = underWay;
    underWay = collecting;
    collecting = swap;
    underWayIndex = index(decided);
    round = begun;
  }

  /// Answers the barriers of the current round if enough voters have confirmed it.
  ///
  /// @param followed gives the members that have answered a given round or a later one
  public void confirm(Quorum quorum, LongFunction<Predicate<ReplicaId>> followed, Effects out) {
    if (!underWay.isEmpty() && quorum.confirmsRead(followed.apply(round))) {
      for (var id : underWay) {
        out.readReady(id, underWayIndex);
      }
      underWay.clear();
    }
  }

  public void loseAll(Effects out) {
    underWay.forEach(out::readLost);
    collecting.forEach(out::readLost);
    underWay.clear();
    collecting.clear();
  }
}
