package io.quorate.consensus.paxos;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Phase 1 of a member's attempt to become the leader, run for all slots at once ("Paxos Made
/// Simple" 3).
///
/// A promise comes in parts, each with a range of slots. A range counts only if it adjoins the
/// slots reported so far. So lost, repeated and reordered messages do no harm. An acceptor answers
/// the first request with all parts, and each further request with one part.
final class Phase1 implements PaxosRole {
  private final MultiPaxos paxos;
  private final Ballot ballot;
  private final @Nullable ReplicaId suspected;
  private final boolean transfer;
  private final long first;

  /// What an acceptor has reported so far.
  private static final class PartialPromise {
    final List<Proposal> proposals = new ArrayList<>();

    /// The first slot that the acceptor has not reported yet.
    long next;

    /// The time at which the acceptor was last asked, or last sent a part of its promise.
    long heardAt;

    /// Whether the prepare request was repeated. If so, each further part of the promise must be
    /// requested separately.
    boolean isRepeated;

    PartialPromise(long first) {
      this.next = first;
    }
  }

  private final Map<ReplicaId, PartialPromise> promises = new TreeMap<>();
  private final Set<ReplicaId> complete = new TreeSet<>();

  /// For each slot, the proposal with the highest ballot among the complete promises (P4).
  private final TreeMap<Long, Proposal> proposals = new TreeMap<>();

  /// The slot up to which other members have decided and no longer report the values. This member
  /// must catch up to that slot before it leads (P8).
  private long compactedUpTo;

  private long askAgainAt;

  /// Creates phase 1 for the ballot that this member has just promised.
  ///
  /// @param suspected the leader whose connection broke; null after a timeout
  /// @param transfer whether the leader is transferring leadership to this member
  Phase1(MultiPaxos paxos, @Nullable ReplicaId suspected, boolean transfer, long now) {
    this.paxos = paxos;
    this.ballot = paxos.promised();
    this.suspected = suspected;
    this.transfer = transfer;
    this.first = paxos.log.decided() + 1;
    this.askAgainAt = now + paxos.self.timing().heartbeatNanos();
  }

  @Nullable ReplicaId suspected() {
    return suspected;
  }

  Ballot ballot() {
    return ballot;
  }

  long nextDeadline() {
    return askAgainAt;
  }

  void begin(long now, Effects out) {
    paxos.era.voters().forEach(voter -> prepare(now, voter, out));
  }

  private PartialPromise promiseOf(ReplicaId acceptor) {
    return promises.computeIfAbsent(acceptor, a -> new PartialPromise(first));
  }

  private void prepare(long now, ReplicaId acceptor, Effects out) {
    promiseOf(acceptor).heardAt = now;
    long from = promiseOf(acceptor).next;
    if (acceptor.equals(paxos.self.id())) {
      paxos.acceptor.answer(acceptor, from, out);
    } else {
      out.send(acceptor, new PaxosMessage.Prepare(ballot, from, transfer));
    }
  }

  /// Whether a quorum has promised, but decided entries are still missing.
  boolean isCatchingUp() {
    return paxos.quorum.elects(complete::contains) && compactedUpTo > paxos.log.decided();
  }

  /// Repeats the prepare requests whose answers can no longer be in flight.
  void tick(long now, Effects out) {
    if (now >= askAgainAt) {
      long heartbeat = paxos.self.timing().heartbeatNanos();
      askAgainAt = now + heartbeat;
      for (var voter : paxos.era.voters()) {
        var promised = promiseOf(voter);
        if (!complete.contains(voter)
            && !voter.equals(paxos.self.id())
            && now - promised.heardAt >= heartbeat / 2 + paxos.self.links().underWayNanos(voter)) {
          promised.isRepeated = true;
          prepare(now, voter, out);
        }
      }
    }
  }

  void onPromise(long now, ReplicaId from, PaxosMessage.Promise promise, Effects out) {
    var promised = promiseOf(from);
    if (!promise.ballot().equals(ballot)
        || promise.from() > promised.next
        || promise.next() <= promised.next) {
      return;
    }
    if (promise.compactedUpTo() > Math.max(compactedUpTo, paxos.log.decided())) {
      compactedUpTo = promise.compactedUpTo();
      out.behind(from, compactedUpTo);
    }
    promised.proposals.addAll(promise.proposals());
    promised.next = promise.next();
    if (promise.next() != PaxosMessage.Promise.END) {
      paxos.election.restartTimer(now);
      promised.heardAt = now;
      if (promised.isRepeated || from.equals(paxos.self.id())) {
        prepare(now, from, out);
      }
      return;
    }
    complete.add(from);
    for (var proposal : promised.proposals) {
      proposals.merge(proposal.entry().index(), proposal, Phase1::higher);
    }
    leadIfPrepared(now, out);
  }

  /// Makes this member the leader once a quorum has promised and no decided entry is missing.
  void leadIfPrepared(long now, Effects out) {
    if (paxos.quorum.elects(complete::contains) && !isCatchingUp()) {
      paxos.lead(now, proposals, out);
    }
  }

  private static Proposal higher(Proposal one, Proposal other) {
    return one.ballot().isBelow(other.ballot()) ? other : one;
  }
}
