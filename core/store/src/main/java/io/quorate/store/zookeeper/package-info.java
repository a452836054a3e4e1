/// A *tree*: a group whose keys are the znodes of ZooKeeper's clients. Here a *session* is
/// ZooKeeper's, and a *zxid* is a revision.
///
/// The whole state of a tree consists of keys and leases, so images, backups and placement need no
/// special code for trees. [TreeKeys] has the layout. A session is a lease with the same id, and
/// the session's own key and its ephemeral znodes are attached to that lease.
///
/// | class | task |
/// | --- | --- |
/// | [Tree] | applies the commands, and refuses other writes |
/// | [ZnodeWrites] | checks and performs the writes of clients, in ZooKeeper's order of errors |
/// | [Draft] | the changes of one revision, until all its checks have passed |
/// | [TreeRead] | answers reads |
/// | [Access] | checks ACLs |
///
/// A write is checked when it is applied. Its command carries the wall clock of the node and the
/// identities of the connection, so that all replicas decide alike.
@NullMarked
package io.quorate.store.zookeeper;

import org.jspecify.annotations.NullMarked;
