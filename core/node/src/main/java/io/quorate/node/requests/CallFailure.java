package io.quorate.node.requests;

/// Why a call failed. Tells its caller whether it may have taken effect.
public enum CallFailure {
  /// The call had no effect, because too many calls are waiting.
  TOO_MANY_REQUESTS,
  /// The call had no effect, because no leader was found in time.
  NO_LEADER_IN_TIME,
  /// The call had no effect: the group exists, but this node has no replica of it, or only an empty
  /// one.
  NO_REPLICA,

  /// The call had no effect, because the replica has known no leader for longer than an election
  /// takes: see `Fitness.NO_QUORUM`.
  NO_QUORUM,

  /// The call had no effect, because the node has not reached the quorum of the group `default`
  /// since its start: see `Fitness.AWAITS_DEFAULT`.
  AWAITS_DEFAULT,

  /// The call had no effect, because the replica has lacked decided entries for seconds: see
  /// `Fitness.BEHIND`.
  BEHIND,

  /// The call had no effect, because the replica's journal or storage has not answered for seconds:
  /// see `Fitness.DISK_HANGS`.
  DISK_HANGS,

  /// The call had no effect, because the replica's disk is full and it has stopped following the
  /// log: see `Fitness.DISK_FULL`.
  DISK_FULL,

  /// The call had no effect, because the replica's data differ from those of the other replicas:
  /// see `Fitness.CORRUPT`.
  CORRUPT,

  /// The call may or may not have taken effect.
  UNKNOWN,
  /// The call may have taken effect. The leader changed at about the time of the call.
  UNKNOWN_LEADER_CHANGED,
  /// The call may have taken effect. This node has known no leader since the call began.
  UNKNOWN_DISCONNECTED,
  /// The node is stopping. A write may have taken effect.
  STOPPED;
}
