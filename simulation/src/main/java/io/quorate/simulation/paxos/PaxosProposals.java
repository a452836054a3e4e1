package io.quorate.simulation.paxos;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.paxos.Ballot;
import io.quorate.consensus.paxos.PaxosMessage;
import io.quorate.consensus.paxos.PaxosRecord;
import io.quorate.consensus.paxos.Proposal;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.consensus.Fold;
import io.quorate.simulation.consensus.Member;
import io.quorate.simulation.consensus.Members;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks proposals and chosen values. A ballot has one proposer (P1) and one value per slot (P3),
/// which phase 1 determines (P4, P8). Only one value is chosen per slot (P5, P10), and only chosen
/// values are executed (P6).
final class PaxosProposals {
  /// The value that a promise has as its end slot if it covers all remaining slots.
  private static final long TO_THE_END = Long.MAX_VALUE;

  private record Life(long node, int number) {}

  private record Place(Ballot ballot, long slot) {}

  private record Chosen(Ballot ballot, long hash) {}

  /// The promises that a proposer has received for its current ballot.
  private static final class Phase1 {
    final Ballot ballot;

    /// The first slot for which the proposer asks for promises.
    final long first;

    final Map<ReplicaId, TreeMap<Long, Proposal>> proposals = new TreeMap<>();

    /// The slot up to which each acceptor has reported all slots without a gap, exclusive.
    final Map<ReplicaId, Long> covered = new TreeMap<>();

    /// The slot up to which each acceptor has compacted.
    final Map<ReplicaId, Long> compactedUpTo = new TreeMap<>();

    boolean over;

    Phase1(Ballot ballot, long first) {
      this.ballot = ballot;
      this.first = first;
    }
  }

  private final Members<PaxosFold> members;
  private final Coverage coverage;
  private final Map<Long, Integer> lives = new TreeMap<>();
  private final Map<Long, Phase1> phase1s = new TreeMap<>();
  private final Map<Ballot, Life> usedBy = new TreeMap<>();
  private final Map<Place, Long> proposed = new LinkedHashMap<>();
  private final Map<Place, Set<Long>> accepted = new LinkedHashMap<>();
  private final Map<Long, Chosen> chosen = new TreeMap<>();

  PaxosProposals(Members<PaxosFold> members, Coverage coverage) {
    this.members = members;
    this.coverage = coverage;
  }

  void onStart(Member<PaxosFold> member) {
    lives.merge(member.node(), 1, Integer::sum);
    phase1s.remove(member.node());
  }

  private Phase1 phase1Of(Member<PaxosFold> member) {
    return phase1s.computeIfAbsent(member.node(), node -> new Phase1(Ballot.NONE, 0));
  }

  /// Collects the promises that a proposer receives for its ballot. Only promises that arrive
  /// before the proposer leads count.
  void onInput(Member<PaxosFold> member, Input input) {
    if (!(input instanceof Input.Received(var from, PaxosMessage.Promise promise))) {
      return;
    }
    var phase1 = phase1Of(member);
    if (promise.ballot().equals(phase1.ballot) && !phase1.over) {
      long covered = phase1.covered.getOrDefault(from, phase1.first);
      if (covered == phase1.first && promise.next() != TO_THE_END) {
        coverage.record("promise in several runs");
      }
      // A promise counts only if it extends, without a gap, the range of slots that its acceptor
      // has already promised. A repeated promise does not replace the first one, although its
      // acceptor may have compacted more slots since.
      if (promise.from() <= covered && promise.next() > covered) {
        phase1.covered.put(from, promise.next());
        var proposals = phase1.proposals.computeIfAbsent(from, acceptor -> new TreeMap<>());
        promise.proposals().forEach(each -> proposals.put(each.entry().index(), each));
        phase1.compactedUpTo.merge(from, promise.compactedUpTo(), Math::max);
      }
    }
  }

  void onSend(Member<PaxosFold> member, PaxosMessage message) {
    if (message instanceof PaxosMessage.Accept accept) {
      accept.entries().forEach(entry -> checkProposal(member, accept.ballot(), entry));
    }
  }

  void onSent(Member<PaxosFold> member, PaxosMessage message) {
    switch (message) {
      case PaxosMessage.Prepare prepare -> checkBallotOwner(member, prepare.ballot());
      case PaxosMessage.OfLeader ofLeader -> checkBallotOwner(member, ofLeader.ballot());
      default -> {}
    }
  }

  /// Checks that a ballot that was sent is used by only one proposer, and not again after that
  /// proposer restarts (P1).
  private void checkBallotOwner(Member<PaxosFold> member, Ballot ballot) {
    var life = new Life(member.node(), lives.getOrDefault(member.node(), 0));
    var before = usedBy.putIfAbsent(ballot, life);
    check(
        before == null || before.equals(life),
        "P1",
        "ballot %s is used by %s and %s",
        ballot,
        before,
        life);
  }

  /// Notes that a member has promised a ballot. If the ballot is its own, the member thereby starts
  /// phase 1.
  void onPromised(Member<PaxosFold> member, Ballot ballot) {
    if (members.era().voters().get(Math.max(ballot.place(), 1) - 1).node() == member.node()) {
      phase1s.put(member.node(), new Phase1(ballot, member.decided() + 1));
      coverage.record("bid");
    }
  }

  /// Called when a member begins to lead, which completes its phase 1. A quorum must have promised
  /// all slots (P8).
  void onLeading(Member<PaxosFold> member) {
    var phase1 = phase1Of(member);
    phase1.over = true;
    check(
        isNamed(member.memory().promised)
            || members.quorum().elects(id -> phase1.covered.getOrDefault(id, 0L) == TO_THE_END),
        "P4",
        "node %x leads with ballot %s, but no quorum has promised all slots: %s",
        member.node(),
        phase1.ballot,
        phase1.covered);
  }

  private void checkProposal(Member<PaxosFold> member, Ballot ballot, Entry entry) {
    long slot = entry.index();
    long hash = Fold.hash(entry.payload());
    var before = proposed.putIfAbsent(new Place(ballot, slot), hash);
    check(
        before == null || before == hash,
        "P3",
        "node %x proposes two values for slot %d in ballot %s",
        member.node(),
        slot,
        ballot);
    if (before != null) {
      return;
    }
    var already = chosen.get(slot);
    check(
        already == null || ballot.isBelow(already.ballot) || already.hash == hash,
        "P5",
        "node %x proposes a value for slot %d in ballot %s, but another one was chosen in ballot"
            + " %s",
        member.node(),
        slot,
        ballot,
        already == null ? null : already.ballot);
    if (!isNamed(ballot)) {
      checkValue(member, slot, hash);
    }
  }

  /// Whether a ballot belongs to the first leader that the era names. That leader needs no phase 1,
  /// because no slot had a value.
  private boolean isNamed(Ballot ballot) {
    return members.era().firstLeader() != null
        && ballot.equals(PaxosFold.firstBallot(members.era()));
  }

  /// Checks that a proposed value is safe for its slot (P4, P8). There must be a quorum of promises
  /// in which no member has compacted the slot, and the value must be the one that this quorum
  /// accepted in the highest ballot, if there is one. A proposer need not use every promise it
  /// received.
  private void checkValue(Member<PaxosFold> member, long slot, long hash) {
    var phase1 = phase1Of(member);
    var promisers =
        phase1.covered.entrySet().stream()
            .filter(each -> each.getValue() == TO_THE_END)
            .map(Map.Entry::getKey)
            .toList();
    boolean safe = false;
    for (int set = 0; set < 1 << promisers.size() && !safe; set++) {
      int used = set;
      var some = promisers.stream().filter(id -> (used & 1 << promisers.indexOf(id)) != 0).toList();
      if (members.quorum().elects(some::contains)) {
        var highest = highest(phase1, some, slot);
        safe =
            some.stream().allMatch(id -> phase1.compactedUpTo.getOrDefault(id, 0L) < slot)
                && (highest == null || Fold.hash(highest.entry().payload()) == hash);
      }
    }
    check(
        safe,
        "P4",
        "node %x proposes a value for slot %d in ballot %s that no quorum of promises allows: %s",
        member.node(),
        slot,
        phase1.ballot,
        highest(phase1, promisers, slot));
    if (highest(phase1, promisers, slot) != null) {
      coverage.record("value of an earlier ballot proposed again");
    }
  }

  private static @Nullable Proposal highest(Phase1 phase1, List<ReplicaId> promisers, long slot) {
    Proposal highest = null;
    for (var promiser : promisers) {
      var proposals = phase1.proposals.get(promiser);
      var proposal = proposals == null ? null : proposals.get(slot);
      if (proposal != null && (highest == null || highest.ballot().isBelow(proposal.ballot()))) {
        highest = proposal;
      }
    }
    return highest;
  }

  /// Tracks which values are chosen (P5, P10). A value is chosen when a quorum has durably accepted
  /// it in the same ballot.
  void onDurable(Member<PaxosFold> member, PaxosRecord record) {
    if (record instanceof PaxosRecord.Accepted(var ballot, var entries)) {
      for (var entry : entries) {
        var place = new Place(ballot, entry.index());
        var by = accepted.computeIfAbsent(place, it -> new TreeSet<>());
        by.add(member.node());
        if (members.quorum().decides(id -> by.contains(id.node()))) {
          onChosen(place, Fold.hash(entry.payload()));
        }
      }
    }
  }

  private void onChosen(Place place, long hash) {
    var before = chosen.putIfAbsent(place.slot, new Chosen(place.ballot, hash));
    check(
        before == null || before.hash == hash,
        "P5",
        "two values are chosen for slot %d: in ballots %s and %s",
        place.slot,
        before == null ? null : before.ballot,
        place.ballot);
    if (before == null
        && !chosen.containsKey(place.slot - 1)
        && place.slot > members.era().base() + 1) {
      coverage.record("chosen out of order");
    }
  }

  boolean isChosen(long slot, Fold.Held value) {
    var there = chosen.get(slot);
    return there != null && there.hash == value.hash();
  }

  /// Checks that a member executes only chosen values (P6).
  void onDecided(Member<PaxosFold> member, Entry entry) {
    var there = chosen.get(entry.index());
    check(
        there != null && there.hash == Fold.hash(entry.payload()),
        "P6",
        "node %x executes a value for slot %d that is not chosen",
        member.node(),
        entry.index());
  }
}
