package io.quorate.simulation.consensus;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Era;
import io.quorate.consensus.Point;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.paxos.MultiPaxos;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The members of one era, as the consensus checks see them.
///
/// @param <F> the state that follows from a member's records
public final class Members<F extends Fold<F>> {
  private final Map<Long, Member<F>> members = new TreeMap<>();
  private final Supplier<F> folds;
  private final Names names;
  private @Nullable Era era;

  /// Starts with no members and no era.
  ///
  /// @param folds creates the state of a member that has no records
  Members(Supplier<F> folds, Names names) {
    this.folds = folds;
    this.names = names;
  }

  /// Notes the era in which a protocol machine starts, and checks that it is the same era for all
  /// members.
  void enter(Era now) {
    check(era == null || era.equals(now), names.membership(), "%s became %s", era, now);
    if (era == null) {
      checkQuorumsOverlap(now);
      members.values().forEach(member -> begin(member, now));
    }
    era = now;
  }

  /// Checks that each election quorum overlaps each decision quorum (C10). In a protocol that
  /// elects one leader per term, any two election quorums must overlap too.
  private static void checkQuorumsOverlap(Era era) {
    var quorum = quorumOf(era);
    var voters = era.voters();
    for (int set = 0; set < 1 << voters.size(); set++) {
      int chosen = set;
      Predicate<ReplicaId> some = id -> (chosen & 1 << voters.indexOf(id)) != 0;
      boolean othersElect = quorum.elects(some.negate());
      check(
          !quorum.decides(some) || !othersElect,
          "C10",
          "in %s, a decision quorum and an election quorum are disjoint",
          era);
      check(
          !quorum.elects(some) || !othersElect || !hasElectedTerms(era),
          "C10",
          "in %s, two election quorums are disjoint",
          era);
    }
  }

  /// Whether the era's protocol relies on elections to give a term a single leader. Multi-Paxos
  /// does not, because a ballot has one proposer by construction.
  private static boolean hasElectedTerms(Era era) {
    return !era.protocol().equals(MultiPaxos.PROTOCOL.name());
  }

  private static Quorum quorumOf(Era era) {
    return hasElectedTerms(era) ? Quorum.ofElectedTerms(era) : Quorum.of(era);
  }

  public Member<F> of(long node) {
    return members.computeIfAbsent(
        node,
        id -> {
          var member = new Member<>(id, folds.get());
          if (era != null) {
            begin(member, era);
          }
          return member;
        });
  }

  private static <F extends Fold<F>> void begin(Member<F> member, Era era) {
    var base = new Point(era.base(), 0);
    member.memory.hold(base);
    member.durable.hold(base);
    member.memory.begin(era);
    member.durable.begin(era);
  }

  public Member<F> of(ReplicaId id) {
    return of(id.node());
  }

  public Collection<Member<F>> all() {
    return members.values();
  }

  public Era era() {
    if (era == null) {
      throw new IllegalStateException("no machine has started");
    }
    return era;
  }

  /// Whether the era names a member as the leader of this term. All other members then begin as if
  /// they had accepted that leader.
  public boolean isNamedLeader(Member<F> member, long term) {
    var first = era().firstLeader();
    return first != null && first.node() == member.node && term == era().firstTerm();
  }

  public Quorum quorum() {
    return quorumOf(era());
  }

  public boolean hasLeases() {
    return era().options().leaseMillis() > 0;
  }

  public boolean isVoter(Member<F> member) {
    return era().voters().stream().anyMatch(id -> id.node() == member.node);
  }
}
