package io.quorate.node;

import io.quorate.node.distance.Distances;
import io.quorate.node.messages.GroupMessage;
import io.quorate.replica.ports.ImageEvent;

/// What a group needs from its node.
interface GroupHost extends GroupMessage.Sender {
  Distances distances();

  /// Whether the clients of the node use several groups at present.
  boolean isShared();

  /// The group's replica has fallen asleep or woken up.
  void onSleepChange();

  void onImage(ImageEvent event);
}
