package io.quorate.services.forwarding;

import java.util.List;
import java.util.function.Consumer;

/// Where the replicas of groups are, as this node knows it.
public interface Replicas {
  /// The nodes that vote in the confirmed era of a group.
  List<Long> votersOf(int group);

  /// The nodes that are learners in the confirmed era of a group.
  List<Long> learnersOf(int group);

  /// Finds out whether this node can answer a call for a group itself. The answer is also yes if
  /// the group is deleted.
  void checkOwn(int group, Consumer<Boolean> then);
}
