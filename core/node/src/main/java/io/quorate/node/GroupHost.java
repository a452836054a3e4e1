package io.quorate.node;

import io.quorate.node.distance.Distances;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.peers.KnownGroups;
import io.quorate.replica.ports.ImageEvent;

/// What a group needs from its node.
interface GroupHost extends GroupMessage.Sender {
  Distances distances();

  /// The group's replica has fallen asleep or woken up.
  void onSleepChange();

  void onImage(ImageEvent event);

  /// Takes the messages in the group `default` that concern the whole node.
  interface NodeListener {
    /// Another node has said which groups exist.
    void onExisting(KnownGroups groups);

    void onDiskState(long node, GroupMessage.DiskState state);

    void onVerdicts(long node, GroupMessage.Verdicts verdicts);

    void onLeading(long node, GroupMessage.Leading report);

    void onLinksMessage(long node, GroupMessage.OfLinks message);
  }
}
