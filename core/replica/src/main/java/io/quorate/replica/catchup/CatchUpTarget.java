package io.quorate.replica.catchup;

import io.quorate.consensus.Entry;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.StateMachine;
import java.util.List;

/// The replica that catches up.
public interface CatchUpTarget extends ReplicaMessage.Sender {
  /// The index up to which this replica has all decided entries.
  long decided();

  /// The number of its group.
  int group();

  /// See `Liveness.isDown`.
  boolean isDown(ReplicaId other);

  /// See `Liveness.isReceivingFrom`.
  boolean isReceivingFrom(ReplicaId other);

  /// See [io.quorate.consensus.Links#backlogNanos].
  long backlogNanos(ReplicaId other);

  /// Whether the replica has no state yet, so that only an image helps.
  boolean isEmpty();

  /// See [StateMachine#sizeBytes].
  long sizeBytes();

  /// See `Replica.follow`.
  boolean isFollowing();

  void onImage(ImageEvent event);

  Setbacks setbacks();

  /// Whether its image goes before the images of other groups.
  boolean isUrgent();

  /// @param entries the entries after the last one that this replica has
  void onFetched(List<Entry> entries);

  /// Begins to fill a state machine beside the present one.
  StateMachine.Installation begin(ReplicaMessage.Offer offer);

  /// Whether a state is from an era in which this node has a newer replica of the group. That
  /// replica may begin with an earlier state, so this replica must not show the later state to
  /// clients.
  boolean isOfSuccessor(StateMachine.Durable state);

  /// The image is complete and durable. [CatchUp#onSwitched] must follow.
  void onInstalled(StateMachine.Installation installation, StateMachine.Durable state);
}
