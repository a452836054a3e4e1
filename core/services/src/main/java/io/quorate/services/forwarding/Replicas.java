package io.quorate.services.forwarding;

import java.util.List;
import java.util.function.Consumer;

/// Where the replicas of groups are, as this node knows it.
public interface Replicas {
  /// The nodes that vote in the confirmed eras of all these groups.
  List<Long> votersOf(List<Integer> groups);

  /// Finds out whether this node can answer a call for these groups itself. It can if a group is
  /// deleted.
  void checkOwn(List<Integer> groups, Consumer<Boolean> then);
}
