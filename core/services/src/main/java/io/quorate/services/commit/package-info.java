/// The code with which a node drives transactions across groups. `io.quorate.store.etcd.commit`
/// implements their effect on the state of a group.
///
/// [TransactionCommit] drives a commit, on a node with the replica of the coordinator. A
/// [Participant] executes the steps of the commit in one group, on this node or another.
/// [TransactionResolver] ends the transactions that a driving node has left unfinished. Requests
/// that meet a lock wait in [io.quorate.services.contention.LockWaits].
///
/// The coordinator is the group whose name comes first in ASCII order. A commit has three steps:
///
/// 1. Each other group checks the transaction's reads, locks its keys and stores its writes.
/// 2. The coordinator checks its reads, applies its writes and records the decision, in one entry.
/// 3. The other groups apply the writes and release the locks. Then the client gets its answer.
///
/// A participant that hears nothing for a second or two asks the coordinator, which records an
/// abort if it has no decision yet.
@NullMarked
package io.quorate.services.commit;

import org.jspecify.annotations.NullMarked;
