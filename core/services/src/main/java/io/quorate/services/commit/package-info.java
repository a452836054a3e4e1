/// The code with which a node drives transactions across groups. `io.quorate.store.etcd.commit`
/// implements their effect on the state of a group.
///
/// [TransactionCommit] drives a commit, on a node with the replica of the coordinator. A
/// [Participant] executes the steps of the commit in one group, on this node or another.
/// [TransactionResolver] ends the transactions that a driving node has left unfinished. Requests
/// that meet a lock wait in [io.quorate.services.contention.LockWaits].
@NullMarked
package io.quorate.services.commit;

import org.jspecify.annotations.NullMarked;
