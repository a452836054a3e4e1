/// The services that a node offers on its key-value stores. They run on the loop of the node, and
/// reach their groups through `io.quorate.node.Group`.
///
/// | package | task | begin reading at |
/// | --- | --- | --- |
/// | `rpc` | declares methods, with their right, scope and reader | `ApiMethod`, `RpcMethods` |
/// | `auth` | checks rights, and manages users and roles | `Gate` |
/// | `groups` | starts the services of each group, and routes calls to them | `ServedGroups` |
/// | `etcd` | etcd's services for one group | `ServedGroup`, `KeyValueService` |
/// | `watch` | finds the watchers of each change | `WatchHub` |
/// | `lease` | keeps the time of leases | `Lessor` |
/// | `queue` | locks and elections | `OwnerQueue` |
/// | `commit` | transactions across groups | `TransactionCommit` |
/// | `contention` | lets calls wait for keys that a transaction holds | `LockWaits` |
/// | `members` | changes of members and protocols | `Planner`, `Steering` |
/// | `placement` | chooses the nodes of placed groups | `Placer` |
/// | `forwarding` | passes calls on to a node with the replica | `Forwarder` |
/// | `upkeep` | periodic tasks of a group | `GroupTasks` |
/// | `recovery` | makes a new group or cluster from surviving replicas | `Recovery`, `Survivor` |
package io.quorate.services;
