package io.quorate.node;

import io.quorate.node.requests.CallFailure;
import org.jspecify.annotations.Nullable;

/// Whether a replica is fit to serve. Readiness, status, routing, forwarding and streams all ask
/// [Group#fitness]. An unfit replica refuses new calls that need its leader, without effect.
public enum Fitness {
  FIT,

  /// The replica's journal or storage has not answered for seconds, although the disks of a quorum
  /// do.
  DISK_HANGS,

  /// The replica has stopped following the group's log, because its disk is full and its group can
  /// go on without it.
  DISK_FULL,

  /// The replica has known no leader for longer than an election takes. Its state can still be
  /// read.
  NO_QUORUM,

  /// The replica's node has not reached the quorum of `default` since its start, so the group may
  /// have been recovered without it. The replica's state can still be read.
  AWAITS_DEFAULT,

  /// The replica has lacked decided entries for seconds, and waits for them or for an image.
  BEHIND,

  /// The replica's data differ from those of the other replicas. It still accepts the calls of
  /// operators.
  CORRUPT,

  /// The replica has left its group, or some node knows that the group is deleted. This is final.
  GONE;

  /// Returns the failure with which a replica in this state refuses calls that need the leader, or
  /// null if the replica is fit to serve.
  public @Nullable CallFailure refusal() {
    return switch (this) {
      case FIT -> null;
      case DISK_HANGS -> CallFailure.DISK_HANGS;
      case DISK_FULL -> CallFailure.DISK_FULL;
      case NO_QUORUM -> CallFailure.NO_QUORUM;
      case AWAITS_DEFAULT -> CallFailure.AWAITS_DEFAULT;
      case BEHIND -> CallFailure.BEHIND;
      case CORRUPT -> CallFailure.CORRUPT;
      case GONE -> CallFailure.NO_REPLICA;
    };
  }
}
