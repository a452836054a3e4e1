package io.quorate.services.recovery;

/// The node has no data of a group, so it cannot recover the cluster.
public final class MissingReplicaException extends Exception {
  private static final long serialVersionUID = 1;

  MissingReplicaException(String group) {
    super("this node has no replica of the group " + group);
  }
}
