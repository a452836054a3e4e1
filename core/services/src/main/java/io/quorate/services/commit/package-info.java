/// Transactions across groups, as a node drives them. `io.quorate.store.etcd.commit` has their
/// effect on a group.
///
/// [TransactionCommit] drives a commit, on a node with the replica of the coordinator. A
/// [Participant] takes its steps in one group, on this node or another. [TransactionResolver] ends
/// the transactions that a driving node has left unfinished. Requests that meet a lock wait in
/// [io.quorate.services.contention.LockWaits].
@NullMarked
package io.quorate.services.commit;

import org.jspecify.annotations.NullMarked;
