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

  /// Returns the round-trip time to a node while the links are idle. If it is unknown, the longest
  /// known round-trip time is returned.
  long roundTripNanos(long node);

  /// How long a message to a node and its answer may wait behind other data or work. It is 0 unless
  /// the links with that node carry data now, or the node has just reported an overload. So it
  /// drops to 0 soon after the node has failed.
  long backlogNanos(long node);

  /// Returns the longest time that a message to any of these members, and its answer, may wait
  /// behind other data or work.
  default long backlogNanos(Collection<ReplicaId> members) {
    long longest = 0;
    for (var member : members) {
      longest = Math.max(longest, backlogNanos(member.node()));
    }
    return longest;
  }

  /// Returns how long a message to a node and its answer may be in flight: the round-trip time plus
  /// the backlog.
  default long underWayNanos(long node) {
    return roundTripNanos(node) + backlogNanos(node);
  }

  default long underWayNanos(ReplicaId to) {
    return underWayNanos(to.node());
  }
}
