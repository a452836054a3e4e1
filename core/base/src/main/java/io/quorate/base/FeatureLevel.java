package io.quorate.base;

/// A feature that replicas use only when all nodes support it, so that nodes of mixed versions
/// apply commands alike.
///
/// A state begins at level 0, and each level includes the earlier ones. States, eras and messages
/// carry the number, because a newer version may name a level that this list lacks. Numbers must
/// never change.
public enum FeatureLevel {
  /// From this level on, a state records its feature level, and clients may use sessions.
  SESSIONS(1),
  /// A cluster may have other groups than `default`.
  GROUPS(2),
  /// From this level on, a transaction may span several groups.
  TRANSACTIONS(3),
  /// From this level on, the deletion of a group names the group's number, and any node may finish
  /// the deletion.
  NUMBERED_DELETIONS(4),
  /// From this level on, a group may have further eras after its first one, so its members,
  /// protocol and options can change.
  CHANGES(5),
  /// From this level on, a cluster may have users and roles.
  USERS(6),
  /// From this level on, one request may delete any number of keys.
  LARGE_DELETES(7),
  /// From this level on, a store may keep large values in files of their own.
  VALUE_FILES(8),

  /// From this level on, compaction does not discard the log of a state machine that an application
  /// replicates through a group.
  MACHINES(9),

  /// From this level on, a user may have a *home*: a group that serves the user's calls without
  /// being named in them. A group may also have limits of its own.
  HOMES(10),

  /// From this level on, a group may have its replicas on only some of the nodes. Nodes may belong
  /// to zones, and may be drained.
  PLACEMENT(11),
  /// From this level on, a store records the size that it has counted for its data. Also, before a
  /// node sends a large response to a forwarded call, it asks the receiving node for the memory to
  /// hold that response.
  ACCOUNTS(12),
  /// From this level on, long leases keep their remaining time when the leader changes.
  LEASE_TICKS(13),
  /// From this level on, the consensus terms of a restored group continue above the terms of the
  /// group that it replaces.
  CONTINUED_TERMS(14),
  /// From this level on, a store applies further commands while it writes the changes of a large
  /// delete.
  BACKGROUND_DELETES(15),
  /// From this level on, an image holds the storage engine's entries and the value files in the
  /// form in which they are stored.
  BULK_IMAGES(16),
  /// From this level on, a group may be a tree of znodes, for the clients of ZooKeeper.
  TREES(17),
  /// From this level on, a replica with a full disk stops following the log if the other voters
  /// suffice. A node may also compact the revision of a large delete, to free disk space.
  FULL_DISKS(18),
  /// From this level on, a node far from the leader counts the acknowledgements of its writes and
  /// confirms its reads itself. A group may also name the zones for its replicas and its leader.
  DISTANCES(19),
  /// From this level on, a tree's ACLs may have the schemes `sasl` and `x509`, and the password of
  /// a session identifies the connection that handed it out.
  SASL(20),

  /// From this level on, an image holds the key spans of its store, and may hold the storage
  /// engine's own files instead of the engine's entries.
  ENGINE_FILES(21),

  /// From this level on, a ZooKeeper session keeps the same password for its whole life, as it does
  /// in ZooKeeper.
  FIXED_PASSWORDS(22),

  /// From this level on, a group may follow a running etcd, which is how data are moved from etcd.
  FOLLOWING(23),
  /// From this level on, an era may enable local reads: linearizable reads that reuse a recent read
  /// index, which is safe because each replica delays applying its entries.
  LOCAL_READS(24),

  /// From this level on, a large group has a separate storage engine, and the group's images may
  /// hold that engine's files.
  SEPARATE_ENGINES(25),

  /// This level adds several features. A restored store continues at a revision that is derived
  /// from the clock, and knows which revisions are lost. A group suspends its transactions before a
  /// restore replaces it. A tree remembers that it has had a restricting ACL. A session has a
  /// random id, and may come with a lease of its own. A tenant has users and roles of its own. A
  /// user may log out. A tenant may restore its group.
  REVISION_FLOOR(26),

  /// From this level on, a change of users, groups, members or alarms may be a numbered write of a
  /// session, and sessions have room that plain leases cannot take.
  NUMBERED_CHANGES(27),

  /// From this level on, the cluster remembers revoked certificates and the names of deleted users.
  REVOCATIONS(28),

  /// From this level on, a group may keep as much history as fits into its quota.
  FITTING_HISTORY(29),

  /// From this level on, a transaction may add to numbers and delete ranges, and a notice may pause
  /// a single group for a read version.
  READ_VERSIONS(30),
  /// From this level on, the groups of a transaction vote in parallel, and their votes decide it.
  VOTES(31);

  /// The number of the highest level that this version supports. A node does not join an era, nor
  /// open a state, with a higher one.
  public static final int UNDERSTOOD = values()[values().length - 1].number;

  /// The number of the lowest level that another node must support, which is the highest level of
  /// the previous release. A stored state may have any lower level, but is raised to this one
  /// before it accepts new commands. So code that proposes a command need not check for this level.
  public static final int OLDEST_PEER = REVISION_FLOOR.number;

  /// The Quorate release whose highest feature level is [#OLDEST_PEER].
  public static final String OLDEST_PEER_RELEASE = "0.9.0";

  private final int number;

  FeatureLevel(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /// Whether this feature is available in a state whose feature level is `level`.
  public boolean isReachedAt(long level) {
    return level >= number;
  }
}
