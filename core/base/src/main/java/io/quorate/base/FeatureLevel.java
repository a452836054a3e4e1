package io.quorate.base;

/// A feature that replicas use only when all nodes support it, so that nodes of mixed versions
/// apply commands alike.
///
/// A state begins at level 0, and each level includes the earlier ones. States, eras and messages
/// carry the number, because a newer version may name a level that this list lacks. Numbers must
/// never change.
public enum FeatureLevel {
  /// A state records its feature level, and clients may use sessions.
  SESSIONS(1),
  /// A cluster may have other groups than `default`.
  GROUPS(2),
  /// Transactions across groups.
  TRANSACTIONS(3),
  /// The deletion of a group names its number, and any node may finish it.
  NUMBERED_DELETIONS(4),
  /// Eras after the first: changes of members, protocols and options.
  CHANGES(5),
  /// Users and roles.
  USERS(6),
  /// One request may delete any number of keys.
  LARGE_DELETES(7),
  /// A store may keep large values in files of their own.
  VALUE_FILES(8),

  /// No compaction discards the log of a user's state machine.
  MACHINES(9),

  /// A user may have a group as a home, and a group may have limits of its own.
  HOMES(10),

  /// A group may have its replicas on some of the nodes. Nodes may have zones, and be drained.
  PLACEMENT(11),
  /// A store records the size that it has counted for its data. A node asks for memory at the
  /// receiving node before it sends the large response to a forwarded call.
  ACCOUNTS(12),
  /// Long leases keep their remaining time when the leader changes.
  LEASE_TICKS(13),
  /// The terms of a restored group continue above the terms of the group that it replaces.
  CONTINUED_TERMS(14),
  /// A store applies further commands while it writes the changes of a large delete.
  BACKGROUND_DELETES(15),
  /// An image holds the engine's entries and the value files as they are stored.
  BULK_IMAGES(16),
  /// A group may be a tree of znodes, for the clients of ZooKeeper.
  TREES(17),
  /// A replica with a full disk stops following, if the other voters suffice. A node may compact
  /// the revision of a large delete, to make room.
  FULL_DISKS(18),
  /// Nodes far from the leader count acknowledgements and confirm reads themselves. A group may
  /// name the zones for its replicas and its leader.
  DISTANCES(19),
  /// A tree's ACLs may have the schemes `sasl` and `x509`. The password of a session names the
  /// connection that has handed it out.
  SASL(20),

  /// An image holds the spans of its store, and may hold the engine's own files instead of its
  /// entries.
  ENGINE_FILES(21),

  /// A session of a tree keeps its password, as in ZooKeeper.
  FIXED_PASSWORDS(22),

  /// A group may follow a running etcd.
  FOLLOWING(23),
  /// An era may have local reads, for which each replica delays applying its entries.
  LOCAL_READS(24),

  /// A large group has a separate engine, whose files its images may hold.
  SEPARATE_ENGINES(25),

  /// A restored store continues at a revision that is derived from the clock, and knows which
  /// revisions are lost. A group suspends its transactions before a restore replaces it. A tree
  /// remembers that it has had a restricting ACL. A session has a random id, and may come with a
  /// lease of its own. A tenant has users and roles of its own. A user may log out. A tenant may
  /// restore its group.
  REVISION_FLOOR(26);

  /// The number of the highest level that this version supports. A node does not join an era, nor
  /// open a state, with a higher one.
  public static final int UNDERSTOOD = values()[values().length - 1].number;

  /// The number of the lowest level that another node must support, which is the highest level of
  /// the previous release. Stored data may have any lower level, but are raised to this one before
  /// they take new commands. So code that proposes a command need not check for this level.
  public static final int OLDEST_PEER = SEPARATE_ENGINES.number;

  /// The release with the level [#OLDEST_PEER].
  public static final String OLDEST_PEER_RELEASE = "0.8.0";

  private final int number;

  FeatureLevel(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /// Whether a state whose level has this number has the feature.
  public boolean isReachedAt(long level) {
    return level >= number;
  }
}
