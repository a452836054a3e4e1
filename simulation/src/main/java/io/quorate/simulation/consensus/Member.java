package io.quorate.simulation.consensus;

/// A member over all its restarts, as the checks see it.
///
/// @param <F> the state that follows from the member's records
public final class Member<F extends Fold<F>> {
  final long node;

  /// The true time of the member's latest step.
  long time;

  /// The state that follows from all of the member's records.
  F memory;

  /// The state that follows from the member's durable records alone.
  final F durable;

  /// The highest index that the member has reported as decided.
  long decided;

  /// Whether the member considers itself the leader.
  boolean leads;

  boolean hasBegun;

  /// Whether the member's data are permanently lost.
  boolean isLost;

  Member(long node, F nothing) {
    this.node = node;
    this.memory = nothing.copy();
    this.durable = nothing;
  }

  public long node() {
    return node;
  }

  public long time() {
    return time;
  }

  public F memory() {
    return memory;
  }

  public F durable() {
    return durable;
  }

  public long decided() {
    return decided;
  }

  public boolean leads() {
    return leads;
  }

  public boolean isLost() {
    return isLost;
  }
}
