package io.quorate.replica.catchup;

import io.quorate.consensus.Entry;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.StateMachine;
import java.util.List;

/// The access that [CatchUp] has to the replica that catches up.
public interface CatchUpTarget extends ReplicaMessage.Sender {
  /// The index up to which this replica has all decided entries.
  long decided();

  /// Returns the number of the replica's group.
  int group();

  /// Whether the node of another replica is down; see `Liveness.isDown`.
  boolean isDown(ReplicaId other);

  /// Whether data are arriving from the node of another replica; see `Liveness.isReceivingFrom`.
  boolean isReceivingFrom(ReplicaId other);

  /// Returns how long a message to another replica and its answer may wait behind other data; see
  /// [io.quorate.consensus.Links#backlogNanos].
  long backlogNanos(ReplicaId other);

  /// Whether the replica has no state yet, so that only an image helps.
  boolean isEmpty();

  /// Returns the size of the replica's state; see [StateMachine#sizeBytes].
  long sizeBytes();

  /// Whether the replica follows its group's log, which it may stop doing when its disk is full;
  /// see `Replica.follow`.
  boolean isFollowing();

  void onImage(ImageEvent event);

  Setbacks setbacks();

  /// Whether this replica may receive its image before the waiting replicas of other groups.
  boolean isUrgent();

  /// Hands the replica decided entries that were fetched from another replica.
  ///
  /// @param entries the entries after the last one that this replica has
  void onFetched(List<Entry> entries);

  /// Begins to install an offered image in a new state machine, beside the present one.
  StateMachine.Installation begin(ReplicaMessage.Offer offer);

  /// Whether a received state comes from an era in which this node's member of the group is a newer
  /// replica than this one. The newer replica may begin with an earlier state, so this replica must
  /// not show the later state to clients.
  boolean isOfSuccessor(StateMachine.Durable state);

  /// Called when a received image is complete and durable. The replica must later call
  /// [CatchUp#onSwitched].
  void onInstalled(StateMachine.Installation installation, StateMachine.Durable state);
}
