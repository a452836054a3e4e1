package io.quorate.node;

import io.quorate.node.requests.CallFailure;
import org.jspecify.annotations.Nullable;

/// Whether a replica is fit to serve. Readiness, status, routing, forwarding and streams all ask
/// [Group#fitness]. An unfit replica refuses new calls that need its leader, without effect.
public enum Fitness {
  FIT,

  /// Its journal or storage has not answered for seconds, although the disks of a quorum do.
  DISK_HANGS,

  /// It has stopped following the group's log, because its disk is full and its group can go on
  /// without it.
  DISK_FULL,

  /// It has known no leader for longer than an election takes. Its state can still be read.
  NO_QUORUM,

  /// Its node has not reached the quorum of `default` since its start, so the group may have been
  /// recovered without it. Its state can still be read.
  AWAITS_DEFAULT,

  /// It has lacked decided entries for seconds, and waits for them or for an image.
  BEHIND,

  /// Its data differ from those of the other replicas. It still takes the calls of operators.
  CORRUPT,

  /// It has left its group, or some node knows that the group is deleted. This is final.
  GONE;

  /// The failure of a call that needs the leader; null for a replica that is fit.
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
