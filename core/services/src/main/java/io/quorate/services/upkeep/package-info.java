/// What a node does for its groups without a request of a client.
///
/// | class | task |
/// | --- | --- |
/// | [DirectoryPublisher] | keeps the directory of nodes up to date |
/// | [FeatureLevelRaiser] | raises the feature level when all nodes support it |
/// | [CorruptionCheck] | compares the data of the replicas, which [ReplicaHashes] reads |
///
/// `GroupTasks` runs these tasks, and also the tasks that end transactions and deletions.
///
/// All of these tasks run on every node, but only the leader raises the feature level and compares
/// replicas. So a new leader can continue at once.
@NullMarked
package io.quorate.services.upkeep;

import org.jspecify.annotations.NullMarked;
