/// The services that a node offers on its key-value stores. They run on the loop of the node.
/// [ServiceWiring] starts and connects them, for the server and for the simulator.
///
/// A package uses only packages in lower layers.
///
/// | layer | package | task | begin reading at |
/// | --- | --- | --- | --- |
/// | 6 | `recovery` | makes a new group or cluster from surviving replicas | `Recovery`, `Survivor` |
/// | 6 | `backup` | backups and restores | `ConsistentCut` |
/// | 5 | `directory` | creates, lists and deletes groups | `GroupService` |
/// | 4 | `auth` | checks rights, and manages users and roles | `Authorizer` |
/// | 3 | `commit` | transactions across groups | `TransactionCommit` |
/// | 3 | `queue` | locks and elections | `OwnerQueue` |
/// | 3 | `members` | changes of members and protocols | `Planner`, `Steering` |
/// | 3 | `upkeep` | periodic tasks of a group | `CorruptionCheck` |
/// | 2 | `traffic` | rate limits, and who causes a load | `Throttle`, `TopService` |
/// | 2 | `etcd` | etcd's services for one group | `KeyValueService` |
/// | 2 | `zookeeper` | ZooKeeper's protocol for one group | `Connection` |
/// | 2 | `routing` | finds the replica that serves a call | `ReplicaRouting` |
/// | 2 | `placement` | chooses the nodes of placed groups | `Placer` |
/// | 2 | `peers` | the questions to other nodes | `NodeApi` |
/// | 1 | `groups` | the groups of this node, and their lookup | `ServedGroup`, `GroupRegistry` |
/// | 1 | `forwarding` | passes calls on to a node with the replica | `Forwarder` |
/// | 1 | `lease` | keeps the time of leases | `Lessor` |
/// | 1 | `dev` | stops and starts the nodes of `quorate dev` | `DevService` |
/// | 0 | `space` | quota, compaction, and the return of dead space | `Quota`, `Reclaimer` |
/// | 0 | `watch` | finds the watchers of each change | `WatchHub` |
/// | 0 | `contention` | lets calls wait for keys that a transaction holds | `LockWaits` |
/// | 0 | `rpc` | declares methods, with their right, scope and reader | `ApiMethod` |
@NullMarked
package io.quorate.services;

import org.jspecify.annotations.NullMarked;
