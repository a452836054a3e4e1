package io.quorate.services.groups;

/// Where a group is served, as far as this node's directory knows.
public sealed interface GroupLocation {
  /// This node has the replica, and no other node is known to serve it better.
  record Here(ServedGroup services) implements GroupLocation {}

  /// The group exists. This node has no replica that serves it, or only one that is unavailable.
  record Elsewhere() implements GroupLocation {}

  /// This node has the replica of a restored group, which no client may use yet.
  record Loading(LoadingReplica replica) implements GroupLocation {}

  record Deleted() implements GroupLocation {}

  /// The group's number is above the last one in this node's directory, so the group may have been
  /// created without this node knowing it yet.
  record NotYetKnown() implements GroupLocation {}
}
