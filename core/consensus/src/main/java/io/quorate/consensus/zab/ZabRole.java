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

  /// Another member reports its state in the election.
  void onNotification(ReplicaId from, ZabMessage.Notification notification, Effects out);

  /// See [Standing#held].
  default long held() {
    return 0;
  }

  /// Handles expired timers.
  void tick(Effects out);

  /// Sends the messages that result from the step.
  void flush(Effects out);

  long nextDeadline();
}
