package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;

/// The role of a node in the cluster.
///
/// @param isLearner whether it should follow without a vote
/// @param hasJoined whether a data directory is bound to its id. A founder counts as joined from
///   the start, because it may have voted
/// @param isLeaving whether it is being removed, which cannot be undone
/// @param formerName the name of the member that it replaces; empty if there is none
public record Seat(boolean isLearner, boolean hasJoined, boolean isLeaving, String formerName) {
  /// Whether the node may vote. Without placement, such a node should vote in all groups.
  public boolean isVoter() {
    return isMember() && !isLearner;
  }

  /// Whether the node may have replicas. Without placement, such a node should have a replica of
  /// each group.
  public boolean isMember() {
    return hasJoined && !isLeaving;
  }

  public Seat joined() {
    return new Seat(isLearner, true, isLeaving, formerName);
  }

  public Seat promoted() {
    return new Seat(false, hasJoined, isLeaving, formerName);
  }

  public Seat leaving() {
    return new Seat(isLearner, hasJoined, true, formerName);
  }

  static final Codec<Seat> CODEC =
      Codec.of(
          (seat, out) -> {
            out.bool(seat.isLearner);
            out.bool(seat.hasJoined);
            out.bool(seat.isLeaving);
            out.string(seat.formerName);
          },
          in -> new Seat(in.bool(), in.bool(), in.bool(), in.string()));
}
