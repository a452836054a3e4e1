package io.quorate.simulation.consensus;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Input;
import io.quorate.consensus.Message;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Checks the rounds in which a leader confirms its leadership. A round confirms only reads that
/// arrived before it began.
///
/// @param <F> the state that follows from a member's records
public abstract class Rounds<F extends Fold<F>> {
  private static final class Leader {
    /// For each unanswered read, the first round of leadership confirmation that may confirm it.
    final Map<ReadId, Long> open = new LinkedHashMap<>();

    /// The latest round of leadership confirmation that this leader has started.
    long requested;

    final Map<ReplicaId, Long> answered = new TreeMap<>();
  }

  private final Members<F> members;
  private final Names names;
  private final Map<Long, Leader> leaders = new TreeMap<>();

  protected Rounds(Members<F> members, Names names) {
    this.members = members;
    this.names = names;
  }

  /// Returns the number of the confirmation round that a leader's message starts, or 0 if it starts
  /// none.
  protected abstract long requestedRound(Message message);

  /// Returns the number of the confirmation round in the member's current term that a message
  /// answers, or 0 if it answers none.
  protected abstract long answeredRound(Member<F> member, Message message);

  private Leader of(Member<F> member) {
    return leaders.computeIfAbsent(member.node, node -> new Leader());
  }

  public final void onInput(Member<F> member, Input input) {
    var leader = of(member);
    if (input instanceof Input.ReadBarrier(var id)) {
      leader.open.put(id, leader.requested + 1);
    } else if (input instanceof Input.Received(var from, var message)) {
      leader.answered.merge(from, answeredRound(member, message), Math::max);
    }
  }

  public final void onSend(Member<F> member, Message message) {
    var leader = of(member);
    leader.requested = Math.max(leader.requested, requestedRound(message));
  }

  /// Checks that a quorum has confirmed the leadership before a leader answers a read.
  ///
  /// @param atOnce whether the read arrived in the same step. With leases, it then needs no round,
  ///   and [Reads] checks instead that the lease was safe (R12)
  public final void onReadReady(Member<F> member, ReadId id, boolean atOnce) {
    var leader = of(member);
    var asked = leader.open.remove(id);
    if (atOnce && members.hasLeases()) {
      return;
    }
    long first = asked == null ? Long.MAX_VALUE : asked;
    check(
        !members
            .quorum()
            .elects(voter ->
                voter.node() != member.node && leader.answered.getOrDefault(voter, 0L) < first),
        names.reads(),
        "node %x answers a read before a quorum answered round %d or a later one: %s",
        member.node,
        first,
        leader.answered);
  }

  /// Forgets a read that the leader has given up.
  public final void onReadLost(Member<F> member, ReadId id) {
    of(member).open.remove(id);
  }

  /// Forgets all confirmation rounds of a member that does not lead.
  public final void reset(Member<F> member) {
    var leader = of(member);
    leader.open.clear();
    leader.requested = 0;
    leader.answered.clear();
  }
}
