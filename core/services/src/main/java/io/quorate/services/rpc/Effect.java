package io.quorate.services.rpc;

/// What a method does. It decides how the method's calls are audited, guarded and limited.
///
/// | effect | audited as | guard of trees | rate limits |
/// | --- | --- | --- | --- |
/// | [#READS_DATA] | read | yes | yes |
/// | [#WRITES_DATA] | write | yes | yes |
/// | [#TRANSACTS] | read, unless it writes a key | yes | yes |
/// | [#SERVES_TREE] | by request | no | yes |
/// | [#RENEWS] | read | yes | no |
/// | [#INSPECTS_DATA] | read | yes | no |
/// | [#CONTROLS_DATA] | write | yes | no |
/// | [#ADMITS_NODE] | write | yes, for all groups | no |
/// | [#INSPECTS_CLUSTER] | read | no | no |
/// | [#CONTROLS_CLUSTER] | write | no | no |
public enum Effect {
  /// Reads or watches keys, leases or locks for an application.
  READS_DATA,
  /// Changes keys, leases or locks for an application.
  WRITES_DATA,
  /// Reads keys, and writes those that its request names.
  TRANSACTS,
  /// Carries the requests of a ZooKeeper connection, which the tree checks against its ACLs.
  SERVES_TREE,
  /// Keeps a lease alive, or frees stored answers. Such a call goes before all others, because a
  /// delay can cost its client the lease.
  RENEWS,
  /// Shows an operator keys, their names or their hashes.
  INSPECTS_DATA,
  /// Copies, replaces or deletes data as a whole, or changes who may use them.
  CONTROLS_DATA,
  /// Lets a node receive the data of all groups.
  ADMITS_NODE,
  /// Shows the state of the cluster, but no key.
  INSPECTS_CLUSTER,
  /// Changes the cluster without showing or changing a key, and without giving a right.
  CONTROLS_CLUSTER;

  /// Whether all requests only read. Such a request may run again, and the audit log leaves it out
  /// at the level `writes`.
  public boolean isRead() {
    return switch (this) {
      case READS_DATA, RENEWS, INSPECTS_DATA, INSPECTS_CLUSTER -> true;
      case WRITES_DATA, TRANSACTS, SERVES_TREE, CONTROLS_DATA, ADMITS_NODE, CONTROLS_CLUSTER ->
          false;
    };
  }

  /// Whether a call could show or change a znode, whatever its ACL says.
  public boolean bypassesAcls() {
    return switch (this) {
      case READS_DATA, WRITES_DATA, TRANSACTS, RENEWS, INSPECTS_DATA, CONTROLS_DATA, ADMITS_NODE ->
          true;
      case SERVES_TREE, INSPECTS_CLUSTER, CONTROLS_CLUSTER -> false;
    };
  }

  /// Whether calls count towards the rate limits of their groups. Those of operators do not, so
  /// that an operator can always inspect a group and lift its limits.
  public boolean isRated() {
    return switch (this) {
      case READS_DATA, WRITES_DATA, TRANSACTS, SERVES_TREE -> true;
      case RENEWS, INSPECTS_DATA, CONTROLS_DATA, ADMITS_NODE, INSPECTS_CLUSTER, CONTROLS_CLUSTER ->
          false;
    };
  }
}
