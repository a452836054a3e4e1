package io.quorate.consensus;

import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A change of leadership, a hand-over or a refused vote, with its reason, for the operator's log.
public sealed interface ElectionEvent {
  /// Describes the event in one line.
  ///
  /// @param names returns the name of a member
  /// @param terms returns the description of a term, as [Protocol#describeTerm] does
  String describe(Function<ReplicaId, String> names, LongFunction<String> terms);

  /// Describes the event in one line, with terms as plain numbers.
  default String describe(Function<ReplicaId, String> names) {
    return describe(names, term -> "term " + term);
  }

  /// A leader was found or lost, or the term has changed.
  record LeaderChanged(Leadership now, Cause cause) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      var leader = now.leader();
      return "%s in %s: %s"
          .formatted(
              leader == null ? "no leader" : names.apply(leader) + " is the leader",
              terms.apply(now.term()),
              cause.describe(names));
    }
  }

  /// This member refused to vote for a candidate.
  ///
  /// @param term the term that the candidate wants to lead
  record VoteRefused(ReplicaId candidate, long term, Cause cause) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "refused to vote for %s in %s: %s"
          .formatted(names.apply(candidate), terms.apply(term), cause.describe(names));
    }
  }

  /// This member hands leadership over to a voter in the group's leader zone.
  record ToLeaderZone(ReplicaId to) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "handing leadership over to %s, which is in the leader zone"
          .formatted(names.apply(to));
    }
  }

  /// This member hands leadership over, because its round trip to a quorum is long.
  ///
  /// @param nanosThere the round trip from the other member to a quorum
  record ToNearer(ReplicaId to, long nanosThere, long nanosHere) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "handing leadership over to %s, which is nearer to a quorum (%s ms) than this node (%s ms)"
          .formatted(names.apply(to), nanosThere / 1_000_000, nanosHere / 1_000_000);
    }
  }

  /// This member hands leadership over, because its loop, disk or links are slow.
  ///
  /// @param nanosThere how much the other member would delay a write
  record ToFaster(ReplicaId to, long nanosThere, long nanosHere) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "handing leadership over to %s, which lags less (%s ms) than this node (%s ms)"
          .formatted(names.apply(to), nanosThere / 1_000_000, nanosHere / 1_000_000);
    }
  }

  /// This member hands leadership over, because it lacks a link to another member.
  record ToBetterConnected(ReplicaId to) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "handing leadership over to %s, which has a link that this node lacks"
          .formatted(names.apply(to));
    }
  }

  /// This member hands leadership over, so that each node leads about as many groups.
  ///
  /// @param ledThere the number of groups that the other node leads
  /// @param ledHere the number of groups that this node leads
  record HandedOver(ReplicaId to, long ledThere, long ledHere) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "handing leadership over to %s, which leads fewer groups (%s) than this node (%s)"
          .formatted(names.apply(to), ledThere, ledHere);
    }
  }

  /// The busiest node hands a group over to spread the load.
  ///
  /// @param loadThere the requests per second that the other node handles as a leader
  record Relieved(ReplicaId to, long loadThere, long loadHere) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "handing leadership over to %s, whose groups are less busy (load %s) than those of this node (%s)"
          .formatted(names.apply(to), loadThere, loadHere);
    }
  }

  /// This member hands leadership over, because its disk is full and it wants to stop following the
  /// log.
  record DiskFull(ReplicaId to) implements ElectionEvent {
    @Override
    public String describe(Function<ReplicaId, String> names, LongFunction<String> terms) {
      return "handing leadership over to %s, because the disk of this node is full"
          .formatted(names.apply(to));
    }
  }

  /// The [Reason] for an event, together with the member and the duration that its text mentions.
  ///
  /// @param peer the member that the reason names, if any
  /// @param nanos the duration that the reason names, if any
  record Cause(Reason reason, @Nullable ReplicaId peer, long nanos) {
    public String describe(Function<ReplicaId, String> names) {
      return reason
          .text
          .replace("PEER", peer == null ? "" : names.apply(peer))
          .replace("TIME", "%s.%s s".formatted(nanos / 1_000_000_000, nanos / 100_000_000 % 10));
    }
  }

  /// The reasons for a change of leadership or a refused vote. `docs/reference/leader-changes.md`
  /// explains each of them to operators.
  enum Reason {
    // Reasons why there is no leader.
    STARTED("this node has just started"),
    ELECTION_TIMEOUT("no message from leader PEER for TIME"),
    CONNECTION_LOST("lost the connection to leader PEER"),
    HOST_SILENT("the host of leader PEER does not answer"),
    CANDIDATE("PEER started an election"),
    TRANSFER("leadership is being transferred to PEER"),
    STEPPED_DOWN("leader PEER stepped down"),
    NO_QUORUM("no quorum answered this node within the election timeout"),
    IMPAIRED("the disk or storage engine of this node does not respond"),
    HIGHER_TERM("PEER is in a higher term"),
    SUPERSEDED("a later leader has already decided entries"),
    ERA_ENDED("the era has ended"),
    WITHHELD("this node stays out of the cluster"),

    // Reasons why there is a leader.
    ELECTED("elected by a quorum"),
    HEARD_AGAIN("this node receives its messages again"),
    NAMED("named by the era"),

    // Reasons why a vote was refused.
    LEADER_ACTIVE("leader PEER is still active"),
    LEASE("a leader lease may still be valid"),
    LOG_BEHIND("its log is not up to date"),
    VOTED("this node has voted for PEER"),
    TERM_OVER("its term is outdated");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    /// Returns the reason that a member gives when it abandons its leader because of this
    /// suspicion.
    public static Reason of(Input.Suspicion suspicion) {
      return suspicion == Input.Suspicion.SILENT ? HOST_SILENT : CONNECTION_LOST;
    }

    public Cause cause() {
      return new Cause(this, null, 0);
    }

    public Cause cause(ReplicaId peer) {
      return new Cause(this, peer, 0);
    }
  }
}
