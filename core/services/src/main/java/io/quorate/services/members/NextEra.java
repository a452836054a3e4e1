package io.quorate.services.members;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.store.cluster.directory.Placement;
import io.quorate.store.cluster.directory.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Chooses the next era of a group on the way to its plan.
///
/// It adds missing nodes as learners, promotes those that have caught up, and drops surplus
/// learners. A surplus voter is removed once all voters of the plan vote, so a move keeps the
/// redundancy. Only a voter whose node is dead or removed is dropped at once, because a voter that
/// has merely paused is needed again.
final class NextEra {
  private NextEra() {}

  /// Chooses the era that follows `era` on the way to the planned members, protocol and options.
  ///
  /// @param inStep the members that have just answered the leader and lack few entries, including
  ///   the leader
  /// @param isGone whether a node is down, and will not be back soon
  /// @param successor chooses the first leader of the next era among the given voters, if the
  ///   present leader does not stay a voter
  /// @return the next era; null if the present era has to stay for now
  static @Nullable Era after(
      Era era,
      Target target,
      Placement wanted,
      ReplicaId leader,
      Set<ReplicaId> inStep,
      LongPredicate isGone,
      Function<List<ReplicaId>, ReplicaId> successor) {
    var voters = new TreeSet<>(era.voters());
    era.learners().stream()
        .filter(learner -> wanted.voters().contains(learner.node()) && inStep.contains(learner))
        .forEach(voters::add);
    var staying = voters.stream().filter(voter -> wanted.voters().contains(voter.node())).toList();
    boolean doAllVote = staying.size() == wanted.voters().size();
    var useful = new ArrayList<>(voters);
    useful.removeIf(
        voter -> !staying.contains(voter) && !inStep.contains(voter) && isGone.test(voter.node()));
    // Two sets of voters are tried. The second set is the present voters, so that the learners and
    // the protocol can change even if the voters cannot change yet.
    for (var chosen : List.of(doAllVote ? staying : useful, era.voters())) {
      var answering = chosen.stream().filter(inStep::contains).toList();
      if (answering.isEmpty()) {
        continue;
      }
      var next =
          era.next(
              target.protocol(),
              target.optionsFor(chosen.size()),
              chosen,
              learners(era, wanted, chosen),
              chosen.contains(leader) ? leader : successor.apply(answering));
      // A stop-sign cannot be undone, so a quorum of the new voters must have answered.
      if (Quorum.ofElectedTerms(next).suffices(inStep::contains)) {
        return target.isMetBy(era) && Placement.of(next).equals(Placement.of(era)) ? null : next;
      }
    }
    return null;
  }

  /// Returns the next era, without a member that has asked to join again with an empty replica.
  /// That member has stopped following, so the group loses nothing. Later eras add the member
  /// again.
  ///
  /// @return the next era; null if the other voters would have no quorum
  static @Nullable Era without(
      ReplicaId member, Era era, Target target, ReplicaId leader, Set<ReplicaId> inStep) {
    var voters = era.voters().stream().filter(each -> !each.equals(member)).toList();
    var learners = era.learners().stream().filter(each -> !each.equals(member)).toList();
    var next =
        era.next(target.protocol(), target.optionsFor(voters.size()), voters, learners, leader);
    return !inStep.contains(member) && Quorum.ofElectedTerms(next).suffices(inStep::contains)
        ? next
        : null;
  }

  private static List<ReplicaId> learners(Era era, Placement wanted, List<ReplicaId> voters) {
    var learners = new ArrayList<ReplicaId>();
    for (long node : wanted.members()) {
      var present = era.memberOn(node);
      if (present == null) {
        learners.add(new ReplicaId(node, era.number() + 1));
      } else if (!voters.contains(present)) {
        learners.add(present);
      }
    }
    return learners;
  }
}
