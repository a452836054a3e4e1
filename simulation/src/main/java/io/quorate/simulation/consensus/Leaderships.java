package io.quorate.simulation.consensus;

import static io.quorate.simulation.checks.ViolationException.check;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the leader of each term, and checks that a term has at most one leader, and that the
/// leader is a voter.
///
/// @param <F> the state that follows from a member's records
public final class Leaderships<F extends Fold<F>> {
  private final Members<F> members;
  private final Map<Long, Long> leaderOf = new TreeMap<>();

  private final Names names;

  Leaderships(Members<F> members, Names names) {
    this.members = members;
    this.names = names;
  }

  /// The number of terms with a leader.
  public int count() {
    return leaderOf.size();
  }

  public @Nullable Long leaderOf(long term) {
    return leaderOf.get(term);
  }

  /// Records and checks that a member leads a term.
  ///
  /// @return whether the term had no leader before
  boolean onLeading(Member<F> member, long term) {
    check(
        members.isVoter(member),
        names.membership(),
        "node %x leads but is not a voter",
        member.node);
    var before = leaderOf.putIfAbsent(term, member.node);
    check(
        before == null || before == member.node,
        names.oneLeader(),
        "nodes %x and %x both lead term %d",
        before,
        member.node,
        term);
    return before == null;
  }
}
