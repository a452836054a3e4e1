package io.quorate.replica.ports;

import java.util.SortedSet;

/// What a node knows about the other nodes, for all its groups. A sleeping replica relies on it,
/// because it gets no heartbeats of its own group.

public interface Liveness {
  /// Whether a node has been silent for an election timeout. It may have ended, hang or be cut off.
  boolean isDown(long node);

  /// Returns the nodes whose hosts stopped acknowledging TCP data while they led a group, and have
  /// sent nothing since. Such a silence is detected long before [#isDown] becomes true. The
  /// returned set is immutable.
  SortedSet<Long> silentNodes();

  /// Whether a link to a node is open, and the node is not down.
  boolean isReachable(long node);

  /// Whether a node has answered this node's handshake since this node started, or refuses
  /// connections. The answer matters because the other node may know that this node's data
  /// directory was replaced by an older copy.
  boolean hasAnswered(long node);

  /// Whether the disk of a node is full, so that its replicas may have stopped following.
  boolean isFull(long node);

  /// Whether any node's disk may be slow. It is false if [#diskDelayNanos] is 0 for all nodes.
  boolean hasSlowDisks();

  /// How long the disk of this or another node has recently taken to answer; 0 unless that was
  /// long.
  long diskDelayNanos(long node);

  /// Whether a frame from a node has begun to arrive, and is not complete yet.
  boolean isReceivingFrom(long node);
}
