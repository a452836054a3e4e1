package io.quorate.consensus.zab;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import org.jspecify.annotations.Nullable;

/// The role of a member, with the data of that role only.
sealed interface ZabRole permits FastLeaderElection, ZabFollower, ZabLeader {
  Phase phase();

  /// The leader of the established epoch that this member takes part in, if any.
  @Nullable ReplicaId establishedLeader();

  /// Handles an election notification, in which another member reports its state and its vote.
  void onNotification(ReplicaId from, ZabMessage.Notification notification, Effects out);

  /// Returns the index up to which this member holds the leader's history; see [Standing#held].
  default long held() {
    return 0;
  }

  /// Handles expired timers.
  void tick(Effects out);

  /// Sends the messages that result from the step.
  void flush(Effects out);

  long nextDeadline();
}
