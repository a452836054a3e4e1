package io.quorate.cli.admin.health;

import io.quorate.api.errors.Failure;
import io.quorate.cli.output.Failures;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;

/// Handles nodes without a replica, for a command that asks each node about one group. With
/// placement, it is normal that a node has no replica of that group.
public final class MissingReplicas {

  private final String group;
  private int excused;

  public MissingReplicas(String group) {
    this.group = group;
  }

  /// Whether a node has failed only because the group is placed on other nodes.
  public boolean excuses(QuorateClient node, QuorateException failure) {
    boolean isExcused =
        Failures.is(failure, Failure.NO_REPLICA)
            && (excused > 0 || usesPlacement(node.inGroup(GroupEntry.DEFAULT)));
    excused += isExcused ? 1 : 0;
    return isExcused;
  }

  private static boolean usesPlacement(QuorateClient node) {
    try {
      return !node.membership().placement().groups().isEmpty();
    } catch (QuorateException e) {
      // only root may ask for the placement, so other users infer it from the list of groups
      return seesPlacedGroup(node);
    }
  }

  private static boolean seesPlacedGroup(QuorateClient node) {
    try {
      return node.groups().listUsage().stream().anyMatch(usage -> usage.replicas() > 0);
    } catch (QuorateException e) {
      return false;
    }
  }

  /// Returns a message if the command has reached only nodes without a replica.
  ///
  /// @param hasReachedReplica whether a node with a replica has answered
  public List<String> problems(QuorateClient all, boolean hasReachedReplica) {
    if (hasReachedReplica || excused == 0) {
      return List.of();
    }
    if (excused == all.addresses().size()) {
      return List.of(
          ("no endpoint has a replica of the group %s: name all nodes in --endpoints or"
                  + " QUORATE_ENDPOINTS. quorate member list shows them")
              .formatted(group));
    }
    return List.of(
        ("no node with a replica of the group %s answers: start these nodes, or see \"A group"
                + " without a quorum\" in docs/operations/recovery.md")
            .formatted(group));
  }
}
