package io.quorate.simulation.paxos;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.paxos.Ballot;
import io.quorate.consensus.paxos.PaxosMessage;
import io.quorate.consensus.paxos.PaxosRecord;
import io.quorate.consensus.paxos.Proposal;
import io.quorate.simulation.consensus.Fold;
import io.quorate.simulation.consensus.Member;
import java.util.Map;
import java.util.TreeMap;

/// Checks the promises and acceptances of acceptors. Their messages follow from their records (C8),
/// a promise never decreases (P2), and it reports all accepted values in its range (P8, P9).
final class AcceptorChecks {
  private final PaxosProposals proposals;

  AcceptorChecks(PaxosProposals proposals) {
    this.proposals = proposals;
  }

  /// Checks that an acceptor's promised ballot never decreases, and that it accepts no lower ballot
  /// (P2).
  static void onJournal(Member<PaxosFold> member, PaxosRecord record) {
    var promised = member.memory().promised;
    switch (record) {
      case PaxosRecord.Promised(var ballot) ->
          check(
              promised.isBelow(ballot),
              "P2",
              "node %x promises %s after %s",
              member.node(),
              ballot,
              promised);
      case PaxosRecord.Accepted(var ballot, var entries) -> {
        check(
            ballot.equals(promised),
            "P2",
            "node %x accepts a value in ballot %s, but promised %s",
            member.node(),
            ballot,
            promised);
        check(
            entries.getFirst().index() > member.decided(),
            "P9",
            "node %x accepts slot %d again, but has decided up to %d",
            member.node(),
            entries.getFirst().index(),
            member.decided());
      }
      case PaxosRecord.Learnt learnt -> {}
    }
  }

  /// Checks that the content of each message follows from the records that its sender has journaled
  /// before it (C8).
  void onSend(Member<PaxosFold> member, PaxosMessage message) {
    var says = member.memory();
    switch (message) {
      case PaxosMessage.Promise promise -> {
        check(
            promise.ballot().equals(says.promised),
            "C8",
            "node %x promises %s, but its records say %s",
            member.node(),
            promise.ballot(),
            says.promised);
        checkPromise(member, promise);
      }
      case PaxosMessage.Accepted accepted -> checkAccepted(member, accepted);
      case PaxosMessage.Checked checked ->
          check(
              !checked.ballot().isBelow(says.promised),
              "P2",
              "node %x confirms ballot %s, but promised %s",
              member.node(),
              checked.ballot(),
              says.promised);
      default -> {}
    }
  }

  private void checkAccepted(Member<PaxosFold> member, PaxosMessage.Accepted accepted) {
    var says = member.memory();
    for (var run : accepted.slots()) {
      for (long slot = run.first(); slot <= run.last(); slot++) {
        var there = says.slots.get(slot);
        check(
            there != null
                && (there.ballot().equals(accepted.ballot())
                    || proposals.isChosen(slot, there.entry())),
            "C8",
            "node %x reports slot %d as accepted in ballot %s, but its records say %s",
            member.node(),
            slot,
            accepted.ballot(),
            there);
      }
    }
    check(
        accepted.decided() <= member.decided(),
        "C8",
        "node %x reports decided index %d, but has %d",
        member.node(),
        accepted.decided(),
        member.decided());
  }

  /// Checks that a promise contains every slot in its range, except decided slots that were
  /// compacted (P8, P9).
  private static void checkPromise(Member<PaxosFold> member, PaxosMessage.Promise promise) {
    check(
        promise.compactedUpTo() <= member.decided(),
        "P9",
        "node %x has compacted slots up to %d, but decided only up to %d",
        member.node(),
        promise.compactedUpTo(),
        member.decided());
    long from = Math.max(promise.from(), promise.compactedUpTo() + 1);
    if (from >= promise.next()) {
      return;
    }
    var reported = new TreeMap<Long, Proposal>();
    promise.proposals().forEach(proposal -> reported.put(proposal.entry().index(), proposal));
    var held = member.memory().slots.subMap(from, true, promise.next(), false);
    check(
        reported.keySet().equals(held.keySet()),
        "P8",
        "node %x reports slots %s, but holds %s",
        member.node(),
        reported.keySet(),
        held.keySet());
    for (Map.Entry<Long, PaxosFold.Accepted> each : held.entrySet()) {
      var proposal = reported.get(each.getKey());
      check(
          proposal != null && matches(proposal, each.getValue(), each.getKey() <= member.decided()),
          "P8",
          "node %x reports slot %d as %s, but holds %s",
          member.node(),
          each.getKey(),
          proposal,
          each.getValue());
    }
  }

  /// Whether a proposal in a promise matches the value that the acceptor holds. A value that is
  /// known to be chosen may be reported as chosen instead of with its ballot.
  private static boolean matches(Proposal promised, PaxosFold.Accepted held, boolean decided) {
    boolean sameValue = Fold.hash(promised.entry().payload()) == held.entry().hash();
    boolean sameBallot = promised.ballot().equals(held.ballot());
    return sameValue && (sameBallot || promised.ballot().equals(Ballot.CHOSEN) || decided);
  }
}
