package io.quorate.services.recovery;

/// Thrown if a node has no data of one of the groups, so that the cluster cannot be recovered from
/// that node.
public final class MissingReplicaException extends Exception {
  private static final long serialVersionUID = 1;

  MissingReplicaException(String group) {
    super("this node has no replica of the group " + group);
  }
}
