/// Recovers data after a quorum is lost for good.
///
/// - [Survivor] builds a new cluster from the replicas of one stopped node. See
///   `docs/decisions/0004-a-restored-cluster-is-a-new-one.md`.
/// - [RecoveryService] replaces one group by a copy of a surviving replica, while the cluster runs.
///   See `docs/decisions/0014-a-recovery-is-a-restore.md`.
@NullMarked
package io.quorate.services.recovery;

import org.jspecify.annotations.NullMarked;
