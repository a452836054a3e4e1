package io.quorate.simulation.raft;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Input;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.raft.RaftMessage;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.consensus.Leaderships;
import io.quorate.simulation.consensus.Member;
import io.quorate.simulation.consensus.Members;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks votes and leaders: one elected leader per term (R1), one vote per term (R2), terms that
/// never decrease (R3), votes only for an up-to-date log (R10), the roles of the era (R14),
/// pre-votes (R16), and that voters respect a leader's lease (R12).
final class RaftElections {
  /// The rounding error of simulated clocks in nanoseconds.
  private static final long CLOCK_ERROR = 1_000;

  /// A candidate together with the term for which it asks for votes. The term is needed because
  /// requests for several terms may arrive in one step.
  private record Candidacy(ReplicaId candidate, long term) {}

  /// A voter together with a term in which it votes.
  private record Ballot(long voter, long term) {}

  private static final class Voter {
    /// The last log entry of each candidate.
    final Map<Candidacy, Point> candidates = new LinkedHashMap<>();

    /// Candidates to which a leader has transferred leadership.
    final Set<Candidacy> transferees = new LinkedHashSet<>();

    /// The leaders that told this member to take over, by their terms.
    final Map<Long, ReplicaId> transferOrders = new TreeMap<>();

    /// The members that have granted this member a pre-vote, by the number of the pre-vote attempt
    /// that they have answered.
    final Map<Long, Set<ReplicaId>> preVotes = new TreeMap<>();

    /// The last term in which this member requested votes.
    long lastCandidacy;

    /// The true time of the last message from a leader.
    long heardLeaderAt = Long.MIN_VALUE;
  }

  private final Members<RaftFold> members;
  private final Leaderships<RaftFold> leaderships;
  private final Coverage coverage;
  private final Map<Long, Voter> voters = new TreeMap<>();
  private final Map<Ballot, ReplicaId> grants = new LinkedHashMap<>();

  RaftElections(Members<RaftFold> members, Leaderships<RaftFold> leaderships, Coverage coverage) {
    this.members = members;
    this.leaderships = leaderships;
    this.coverage = coverage;
  }

  private Voter of(Member<RaftFold> member) {
    return voters.computeIfAbsent(member.node(), node -> new Voter());
  }

  void onInput(Member<RaftFold> member, Input input) {
    var voter = of(member);
    switch (input) {
      case Input.Transfer transfer -> coverage.record("leadership transfer");
      case Input.Received(var from, RaftMessage.TimeoutNow order) ->
          voter.transferOrders.put(order.term(), from);
      case Input.Received(var from, RaftMessage.AskVote ask) -> {
        voter.candidates.put(new Candidacy(from, ask.term()), ask.last());
        if (ask.transfer()) {
          voter.transferees.add(new Candidacy(from, ask.term()));
        }
      }
      case Input.Received(var from, RaftMessage.VoteAnswer answer)
          when from.node() == member.node() && answer.granted() ->
          onGranted(member, from, answer.term());
      case Input.Received(var from, RaftMessage.PreVoteAnswer answer) when answer.granted() ->
          voter.preVotes.computeIfAbsent(answer.attempt(), attempt -> new TreeSet<>()).add(from);
      default -> {}
    }
  }

  /// Checks that a voter grants no vote within the lease duration after a message from its leader,
  /// unless that leader transfers leadership. The safety of reads by a lease relies on that (R12).
  /// The duration is measured by the fastest clock that the era allows.
  void checkLeasedVoters(Member<RaftFold> member, List<Emission> emissions) {
    var options = members.era().options();
    var voter = of(member);
    if (!members.hasLeases() || voter.heardLeaderAt == Long.MIN_VALUE) {
      return;
    }
    double stays = options.leaseMillis() * 1e6 / (1 + options.leaseDriftPpm() / 1e6);
    for (var emission : emissions) {
      if (emission instanceof Emission.SentDurably(var to, RaftMessage.VoteAnswer answer)
          && answer.granted()) {
        boolean handedOver =
            to.node() == member.node()
                ? voter.transferOrders.containsKey(answer.term() - 1)
                : voter.transferees.contains(new Candidacy(to, answer.term()));
        check(
            handedOver || member.time() - voter.heardLeaderAt >= stays - CLOCK_ERROR,
            "R12",
            "node %x votes for %s only %d ns after a message from its leader",
            member.node(),
            to,
            member.time() - voter.heardLeaderAt);
      }
    }
  }

  /// Records whether the step contained a message from the leader of the member's term.
  void onStep(Member<RaftFold> member, List<Input> inputs, long term) {
    if (inputs.stream().anyMatch(input -> isOfLeader(input, term))) {
      of(member).heardLeaderAt = member.time();
    }
  }

  private static boolean isOfLeader(Input input, long term) {
    return input instanceof Input.Received(var from, RaftMessage message)
        && message.term() == term
        && (message instanceof RaftMessage.Append
            || message instanceof RaftMessage.Decide
            || message instanceof RaftMessage.Behind
            || message instanceof RaftMessage.Confirm);
  }

  /// Checks that the terms in a member's records never decrease, and that each term has at most one
  /// vote (R2, R3).
  void onJournal(Member<RaftFold> member, RaftRecord.Hard record) {
    var before = member.memory();
    check(
        record.term() >= before.term,
        "R3",
        "node %x journals term %d after term %d",
        member.node(),
        record.term(),
        before.term);
    check(
        record.term() > before.term || before.vote == null || before.vote.equals(record.vote()),
        "R2",
        "node %x votes for %s and %s in term %d",
        member.node(),
        before.vote,
        record.vote(),
        record.term());
  }

  /// Checks a message that a member sends: its receiver must be a member, and votes and requests
  /// for votes must follow the rules of elections.
  void onSend(Member<RaftFold> member, ReplicaId to, RaftMessage message) {
    check(
        members.era().isMember(to),
        "R14",
        "node %x sends a message to %s, which is not a member: %s",
        member.node(),
        to,
        message);
    check(
        members.isVoter(member) || !isForVoters(message),
        "R14",
        "learner %x sends %s",
        member.node(),
        message);
    switch (message) {
      case RaftMessage.VoteAnswer answer when answer.granted() ->
          checkUpToDate(member, to, answer.term());
      case RaftMessage.AskVote ask when ask.transfer() -> checkTransfer(member, ask.term());
      case RaftMessage.AskVote ask -> checkPreVotes(member, ask.term());
      default -> {}
    }
  }

  /// Whether only voters may send the message.
  private static boolean isForVoters(RaftMessage message) {
    return switch (message) {
      case RaftMessage.AskPreVote ask -> true;
      case RaftMessage.AskVote ask -> true;
      case RaftMessage.PreVoteAnswer answer -> answer.granted();
      case RaftMessage.VoteAnswer answer -> answer.granted();
      default -> false;
    };
  }

  /// Checks that a voter votes only for a candidate whose log is at least as up to date as its own
  /// (R10).
  private void checkUpToDate(Member<RaftFold> member, ReplicaId candidate, long term) {
    var last = of(member).candidates.get(new Candidacy(candidate, term));
    if (last != null && candidate.node() != member.node()) {
      var mine = member.memory().last();
      boolean upToDate =
          last.term() != mine.term() ? last.term() > mine.term() : last.index() >= mine.index();
      check(
          upToDate,
          "R10",
          "node %x, whose log ends at %s, votes for a candidate whose log ends at %s",
          member.node(),
          mine,
          last);
    }
  }

  /// Checks that a member that claims a leadership transfer was asked to take over by the leader of
  /// the previous term (R16).
  private void checkTransfer(Member<RaftFold> member, long term) {
    var from = of(member).transferOrders.get(term - 1);
    check(
        from != null && Long.valueOf(from.node()).equals(leaderships.leaderOf(term - 1)),
        "R16",
        "node %x takes over in term %d, but the order came from %s",
        member.node(),
        term,
        from);
    coverage.record("leadership taken over by order");
  }

  /// Checks that a candidate has pre-votes from a quorum, unless a leader has told it to take over
  /// (R16).
  private void checkPreVotes(Member<RaftFold> member, long term) {
    var voter = of(member);
    if (term == voter.lastCandidacy) {
      return;
    }
    voter.lastCandidacy = term;
    check(
        voter.preVotes.values().stream()
            .anyMatch(granted ->
                members.quorum().elects(id -> id.node() == member.node() || granted.contains(id))),
        "R16",
        "node %x requests votes in term %d, but has only the pre-votes %s",
        member.node(),
        term,
        voter.preVotes);
    voter.preVotes.clear();
  }

  /// Checks that a vote that was sent, or that the voter counted for itself, is the voter's only
  /// vote in its term, also across restarts (R2).
  void onGranted(Member<RaftFold> member, ReplicaId to, long term) {
    var before = grants.putIfAbsent(new Ballot(member.node(), term), to);
    check(
        before == null || before.equals(to),
        "R2",
        "node %x votes in term %d for both %s and %s",
        member.node(),
        term,
        before,
        to);
  }

  /// Checks that a new leader has votes from a quorum, unless the era names it as its first leader
  /// (R1).
  void onLeading(Member<RaftFold> member, long term) {
    check(
        members.isNamedLeader(member, term)
            || members.quorum().elects(id -> isGranted(id, member, term)),
        "R1",
        "node %x leads term %d without votes from a quorum",
        member.node(),
        term);
  }

  private boolean isGranted(ReplicaId voter, Member<RaftFold> candidate, long term) {
    var to = grants.get(new Ballot(voter.node(), term));
    return to != null && to.node() == candidate.node();
  }

  /// Checks that a request for a pre-vote does not change the voter's state (R16). A vote for
  /// itself is allowed, because the voter's own election timeout may end in the same step.
  static void checkPreVoteHasNoEffect(
      Member<RaftFold> member, List<Input> inputs, List<Emission> emissions) {
    boolean only =
        !inputs.isEmpty()
            && inputs.stream()
                .allMatch(
                    input -> input instanceof Input.Received(var from, RaftMessage.AskPreVote ask));
    check(
        !only || emissions.stream().noneMatch(emission -> grantsVote(emission, member.node())),
        "R16",
        "node %x votes because of a pre-vote request",
        member.node());
  }

  private static boolean grantsVote(Emission emission, long voter) {
    return emission instanceof Emission.SentDurably(var to, RaftMessage.VoteAnswer answer)
        && answer.granted()
        && to.node() != voter;
  }

  void onCrash(Member<RaftFold> member) {
    var voter = of(member);
    voter.transferOrders.clear();
    voter.preVotes.clear();
  }
}
