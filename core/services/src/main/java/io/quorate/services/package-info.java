/// The services that a node offers on its key-value stores. They run on the loop of the node.
/// [ServiceWiring] starts and connects them, for the server and for the simulator.
///
/// A package uses only packages in lower layers.
///
/// | layer | package | task | begin reading at |
/// | --- | --- | --- | --- |
/// | 6 | `recovery` | makes a new group or cluster from surviving replicas | `Recovery`, `Survivor` |
/// | 6 | `backup` | backups and restores | `ConsistentCut` |
/// | 6 | `health` | judges the health of the cluster | `HealthService` |
/// | 5 | `calls` | the stages that each call passes | `Stages`, `Driver` |
/// | 5 | `directory` | creates, lists and deletes groups | `GroupService` |
/// | 4 | `auth` | checks rights, and manages users and roles | `CheckedCaller` |
/// | 3 | `commit` | transactions across groups | `TransactionCommit` |
/// | 3 | `queue` | locks and elections | `OwnerQueue` |
/// | 3 | `members` | changes of members and protocols | `Planner`, `Steering` |
/// | 3 | `upkeep` | periodic tasks of a group | `CorruptionCheck` |
/// | 2 | `traffic` | rate limits, and who causes a load | `Throttle`, `TopService` |
/// | 2 | `etcd` | etcd's services for one group | `KeyValueService` |
/// | 2 | `zookeeper` | ZooKeeper's protocol for one group | `Connection` |
/// | 2 | `routing` | the replicas that a node knows, and answers for the owner of a group | `KnownReplicas` |
/// | 2 | `placement` | chooses the nodes of placed groups | `Placer` |
/// | 2 | `peers` | the questions to other nodes | `NodeApi` |
/// | 1 | `groups` | the groups of this node, and their lookup | `ServedGroup`, `GroupRegistry` |
/// | 1 | `forwarding` | passes calls on to a node with the replica | `Forwarder` |
/// | 1 | `lease` | keeps the time of leases | `Lessor` |
/// | 1 | `dev` | stops and starts the nodes of `quorate dev` | `DevService` |
/// | 0 | `space` | quota, compaction, and the return of dead space | `Quota`, `Reclaimer` |
/// | 0 | `watch` | finds the watchers of each change | `WatchHub` |
/// | 0 | `contention` | lets calls wait for keys that a transaction holds | `LockWaits` |
/// | 0 | `rpc` | declares methods, with their scope, effect, right and reader | `ApiMethod` |
///
/// **Where each rule is decided**
///
/// | question | code |
/// | --- | --- |
/// | Has a failed write taken effect, and may it be repeated? | `api/errors/Failure`. A node sends its name, and the client decides by that. |
/// | How does a service ask another node? | `peers/NodeApi` declares the calls, and `peers/Survey` asks all nodes. |
/// | What does an operator see? | `directory/OverviewService` and `members/MembersService` give the facts, and `health` judges them, for both the console and `quorate status`. |
/// | Can the cluster lose a node, so that a rollout may continue or the node may stop? | `members/Redundancy` |
/// | Which calls are slow, and why? | `rpc/CallTimer` measures the phases of a call, and `rpc/SlowCalls` logs it. |
/// | Was a group recovered without this node? | `groups/OldVoterGuard` holds its calls back until the node knows. |
/// | May it grow? | `space/Quota` asks that size, and `node/FullDisks` whether enough voters have room. |
/// | Why does something wait for space? | `upkeep/SpaceReport` |
/// | When does dead space return? | `space/Reclaimer` |
/// | What may a tenant restore? | `backup/TenantRestores` |
/// | How fast may the corruption check read? | `upkeep/ReplicaHashes` |
/// | May a caller hold more memory, and who is disconnected? | `base/accounts/AccountTree` and `Evictions` |
/// | Whose call, read or command comes next? | `base/accounts/FairQueue`, in `calls/Gate`, `SnapshotReads` and `Proposals` |
/// | Which call gets memory next, and which is turned away? | `base/accounts/RoomQueue` |
/// | Is a call audited, guarded or rated? | `rpc/Effect` |
/// | May a group serve a call now? | `groups/Availability` |
/// | Does a call exceed its group's rates, and who causes a load? | `traffic/RateLimits`, `traffic/Traffic` |
/// | May a group's leases and sessions grow? | `groups/ReplicatedMemory` |
/// | How long may a watcher hold history? | `watch/HistoryKeeper` |
/// | Where is a group? | `GroupRegistry.locate` in `groups` |
/// | Has a change of the cluster taken effect, and may it still? | `groups/NumberedChange` |
@NullMarked
package io.quorate.services;

import org.jspecify.annotations.NullMarked;
