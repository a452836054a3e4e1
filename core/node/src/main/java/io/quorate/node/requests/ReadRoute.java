package io.quorate.node.requests;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.node.distance.Distances;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.settings.Protocols;
import io.quorate.replica.Replica;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Gets the read index of a barrier in the shortest of three ways.
///
/// - If all nodes are near, or the leader has a lease, the leader itself confirms the index and
///   answers.
/// - Otherwise the leader's confirmation would add a second long round trip, so the reader *polls*
///   the leader and the voters at once. The leader names its term and an index without a
///   confirmation, and each voter names the highest term that it has promised. The index is valid
///   if the voters without a later term intersect every electing quorum, because then no later
///   leader existed when the read began. This works with every protocol, and uses no clock.
/// - With the leaderless reads of Multi-Paxos, this node's own replica asks a quorum, if the leader
///   is unknown or farther away than that quorum.
final class ReadRoute implements Barriers.Route {
  /// How long this node stops polling the voters after a request for a read index has timed out. It
  /// pauses because the leader may reach a quorum that this node does not reach.
  private static final long PAUSE_NANOS = 5_000_000_000L;

  /// The maximum number of unfinished polls of the voters. Beyond it, the oldest polls are dropped,
  /// because a later poll serves their reads too.
  private static final int MAX_POLLS = 1_000;

  /// What the route needs from its group: the replica, the way to other members, and the receiver
  /// of read indexes.
  interface GroupAccess extends GroupMessage.Sender {
    Replica<?> replica();

    /// Asks the consensus machine of this or another member for a read index.
    void askMachine(ReplicaId member, long number);

    void onReady(long number, long index);

    void onLost(long number);
  }

  private static final class Poll {
    final Era era;
    final ReplicaId leader;
    final Map<ReplicaId, GroupMessage.Term> answers = new TreeMap<>();

    Poll(Era era, ReplicaId leader) {
      this.era = era;
      this.leader = leader;
    }

    boolean isConfirmed(long term) {
      return Quorum.of(era)
          .confirmsRead(voter -> {
            var answer = answers.get(voter);
            return answer != null && answer.term() <= term;
          });
    }
  }

  private final ReplicaId self;
  private final GroupAccess group;
  private final Distances distances;
  private final TreeMap<Long, Poll> polls = new TreeMap<>();
  private long pausedUntil = Long.MIN_VALUE;

  ReadRoute(ReplicaId self, GroupAccess group, Distances distances) {
    this.self = self;
    this.group = group;
    this.distances = distances;
  }

  @Override
  public boolean needsLeader() {
    var era = group.replica().era();
    return !era.options().leaderlessReads()
        || !Protocols.named(era.protocol()).supportsLeaderlessReads();
  }

  @Override
  public long roundTripNanos(@Nullable ReplicaId leader) {
    long toQuorum = distances.toQuorum(self.node(), group.replica().era());
    return leader == null ? toQuorum : Math.max(toQuorum, distances.to(leader.node()));
  }

  @Override
  public void ask(long now, @Nullable ReplicaId leader, long number, boolean isOverdue) {
    var era = group.replica().era();
    pausedUntil = isOverdue ? now + PAUSE_NANOS : pausedUntil;
    // With leaderless reads, the read index can come from the leader or from a quorum. A request
    // that got no answer in time is repeated by the other route, because the first route may be cut
    // off.
    if (leader == null || (!needsLeader() && isBeyondQuorum(leader, era) != isOverdue)) {
      group.askMachine(self, number);
    } else if (now >= pausedUntil && isWorthPolling(leader, era)) {
      poll(leader, era, number);
    } else {
      group.askMachine(leader, number);
    }
  }

  private boolean isBeyondQuorum(ReplicaId leader, Era era) {
    return Distances.isFar(distances.to(leader.node()) - distances.toQuorum(self.node(), era));
  }

  private boolean isWorthPolling(ReplicaId leader, Era era) {
    return distances.hasFar()
        && era.options().leaseMillis() == 0
        && Distances.isFar(distances.toQuorum(leader.node(), era));
  }

  /// Starts a poll by asking all voters for their terms; the nearest ones answer first. If the
  /// leader and this replica together can confirm a read, only the leader is asked.
  private void poll(ReplicaId leader, Era era, long number) {
    polls.put(number, new Poll(era, leader));
    if (polls.size() > MAX_POLLS) {
      polls.pollFirstEntry();
    }
    boolean twoSuffice =
        !leader.equals(self)
            && Quorum.of(era).confirmsRead(voter -> voter.equals(self) || voter.equals(leader));
    for (var voter : era.voters()) {
      if (!voter.equals(self) && (voter.equals(leader) || !twoSuffice)) {
        group.send(voter, new GroupMessage.AskTerm(number));
      }
    }
    onAnswer(self, answer(number));
  }

  /// Returns this replica's answer when a reading node asks for its term. If the replica takes no
  /// part in its era at present, the answer has the era number 0, so that it is not counted.
  GroupMessage.Term answer(long number) {
    var replica = group.replica();
    var standing = replica.standing();
    return standing == null
        ? new GroupMessage.Term(number, 0, 0, Standing.NO_INDEX)
        : new GroupMessage.Term(
            number, replica.era().number(), standing.term(), standing.readIndex());
  }

  void onAnswer(ReplicaId from, GroupMessage.Term answer) {
    long number = answer.number();
    var poll = polls.get(number);
    if (poll == null) {
      return;
    }
    if (answer.era() == poll.era.number()) {
      poll.answers.put(from, answer);
    }
    var ofLeader = poll.answers.get(poll.leader);
    if (ofLeader == null || ofLeader.readIndex() == Standing.NO_INDEX) {
      if (from.equals(poll.leader)) {
        polls.remove(number);
        group.onLost(number);
      }
    } else if (poll.isConfirmed(ofLeader.term())) {
      polls.headMap(number, true).clear();
      group.onReady(number, ofLeader.readIndex());
    }
  }
}
