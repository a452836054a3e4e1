package io.quorate.replica.ports;

import io.quorate.consensus.Era;

/// Answers a replica's questions that depend on the round trips between the nodes.
public interface Proximity {
  /// Whether `node` is among the era's voters that are nearest to this node, which means that no
  /// other voter is up and has a much shorter round trip.
  boolean isAmongNearest(long node, Era era);

  /// Whether the voter on a node would save time by counting the acknowledgements of its writes,
  /// while this node leads. It is false until all nodes understand the messages that such counting
  /// needs.
  boolean shouldCountItself(long node, Era era);
}
