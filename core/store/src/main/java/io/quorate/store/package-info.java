/// The state machine of a key-value group, with etcd's data model. [KvStore] is the entry point for
/// other modules, and [KvState] is the state on one storage engine.
///
/// | package | content |
/// | --- | --- |
/// | `request`, `command` | the requests of the etcd API, and the commands that replicas apply |
/// | `directory`, `auth` | the records of nodes and groups, and of users and their rights |
/// | `policy` | the stored users and roles, and the checks of a command |
/// | `apply` | prepares commands, so that the loop never waits for storage; changes the directory |
/// | `txn` | applies puts, deletes and transactions of etcd's API |
/// | `commit` | transactions across groups: locks, prepared writes and decisions |
/// | `memtable`, `cache` | applied writes that are not in the engine yet; live versions and values on the heap |
/// | `mvcc`, `engine` | the multi-version key index, and the storage port below it |
/// | `values` | files for large values, beside the engine |
/// | `space` | the counted size, and the size on disk |
/// | `spans` | counts of live keys, by which reads skip most of a range |
/// | `query`, `watch`, `lease` | range queries, the changes that watchers receive, and leases |
/// | `tree` | the znodes and sessions of ZooKeeper's clients |
/// | `session` | the numbered writes of clients, and their stored answers |
/// | `snapshot`, `hash` | images, snapshot files, and the hashes by which replicas are compared |
/// | `proto` | protobuf without generated classes |
///
/// **Feature level**
///
/// Replicas of different versions must apply alike. So a new kind of command is used only once the
/// state has a feature level that includes it. The leader raises the level by a command when every
/// node supports the next one. A version that does not support the level of a state or of an image
/// refuses to open it. [io.quorate.base.FeatureLevel] lists the levels.
///
/// **Limits**
///
/// No request may use more memory than a node has. What a command may change is limited by
/// constants, because all replicas must agree: see [io.quorate.api.errors.WriteLimits]. The size of
/// a response depends on the node's own heap: see [KvStore.Limits]. `docs/limits.md` lists the
/// limits that clients notice.
@NullMarked
package io.quorate.store;

import org.jspecify.annotations.NullMarked;
