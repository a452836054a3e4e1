package io.quorate.consensus;

import java.util.Collection;

/// Port that reports how long messages to other nodes take.
///
/// A link either delivers its messages in order or breaks. So a protocol repeats no message that
/// may still arrive: it extends each timeout for an answer by [#underWayNanos]. These times are
/// hints, and safety never depends on them.
public interface Links {
  /// Links without any delay.
  Links INSTANT =
      new Links() {
        @Override
        public long roundTripNanos(long node) {
          return 0;
        }

        @Override
        public long backlogNanos(long node) {
          return 0;
        }
      };

  /// The round trip to a node on idle links. An unknown one counts as the longest known one.
  long roundTripNanos(long node);

  /// How long a message to a node and its answer may wait behind other data or work. It is 0 unless
  /// the links with that node carry data now, or the node has just reported an overload. So it
  /// drops to 0 soon after the node has failed.
  long backlogNanos(long node);

  /// The longest backlog towards one of these members.
  default long backlogNanos(Collection<ReplicaId> members) {
    long longest = 0;
    for (var member : members) {
      longest = Math.max(longest, backlogNanos(member.node()));
    }
    return longest;
  }

  /// How long a message to a node and its answer may be under way.
  default long underWayNanos(long node) {
    return roundTripNanos(node) + backlogNanos(node);
  }

  default long underWayNanos(ReplicaId to) {
    return underWayNanos(to.node());
  }
}
