/// The state machine of a key-value group. [KvStore] is the entry point for other modules.
///
/// The store has four parts, and the state machine that joins them. Each may use only the earlier
/// ones in this table.
///
/// | package | content |
/// | --- | --- |
/// | `storage` | keys with their versions, from the memtable to the engine, and the background jobs |
/// | `etcd` | etcd's model: writes, reads, watches and leases, and our sessions and transactions on it |
/// | `cluster` | the cluster's metadata: users, nodes, groups and their plan |
/// | `zookeeper` | the znodes and sessions of ZooKeeper's clients |
/// | `state` | passes each command to its subject, and takes images of all of them |
///
/// **Feature level**
///
/// Replicas of different versions must apply each command in the same way. So a new kind of command
/// is used only once the state has a feature level that includes it. The leader raises the level by
/// a command when every node supports the next level. A version that does not support the level of
/// a state or of an image refuses to open it. [io.quorate.base.FeatureLevel] lists the levels. A
/// store applies each command by the rules of the store's feature level, because the journals and
/// archives of all releases must remain replayable.
///
/// **Limits**
///
/// No request may use more memory than a node has. What a command may change is limited by
/// constants, because all replicas must agree: see [io.quorate.api.errors.WriteLimits]. The size of
/// a response depends on the node's own heap: see `StoreLimits`. `docs/reference/limits.md` lists
/// the limits that clients notice.
///
/// **Where each rule is decided**
///
/// | question | code |
/// | --- | --- |
/// | At which revision do restored data continue? | `storage/mvcc/RevisionFloor`. `services/groups/FloorGate` logs it in a new cluster. |
/// | How large is a group? | `storage/space/SpaceAccount` counts where the store writes and purges. |
/// | May a delete write its history? | `storage/DeleteWriter`. Without room, `storage/space/RemovalPacer` limits what removals take. |
/// | Which group gets the large caches? | `storage/cache/CacheShares` |
/// | Which keys stay on the heap for lists? | `storage/spans/SpanBudget`, `CachedSpan` |
@NullMarked
package io.quorate.store;

import org.jspecify.annotations.NullMarked;
