/// The code with which a node drives transactions across groups. `io.quorate.store.etcd.commit`
/// implements their effect on the state of a group.
///
/// [TransactionCommit] drives a commit, on a node with the replica of the coordinator. A
/// [Participant] executes the steps of the commit in one group, on this node or another.
/// [TransactionResolver] ends the transactions that a driving node has left unfinished. Requests
/// that meet a lock wait in [io.quorate.services.contention.LockWaits].
///
/// The coordinator is the group whose name comes first in ASCII order, and has the client's
/// session. [Voting] commits in two rounds:
///
/// 1. Each group checks the transaction's reads, locks its keys, stores its writes, and votes yes.
///    Once all have, the transaction is committed, and a client can get an early answer.
/// 2. Each group applies the writes and releases the locks. Then other clients get their answer.
///
/// A group that has held a yes for two seconds finds the outcome with a [Resolution].
/// `docs/decisions/0028-the-votes-are-the-decision.md` lists the rules, and why each is needed.
@NullMarked
package io.quorate.services.commit;

import org.jspecify.annotations.NullMarked;
