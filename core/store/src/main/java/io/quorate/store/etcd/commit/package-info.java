/// A group's part in transactions across groups. [Votes] applies the commit by votes, and
/// [Transactions] keeps the locks and the commits.
///
/// | command | in | effect |
/// | --- | --- | --- |
/// | `TxnVote` | all groups | checks that nothing read has changed, locks keys and stores the writes, or records a no |
/// | `TxnPoll` | all groups | repeats the vote, or records a no if there is none |
/// | `TxnEnd` | all groups | applies or drops the writes, and releases the locks |
/// | `TxnForget` | any | turns the commits that all groups have applied into a no |
/// | `TxnForgetVotes` | any | drops each old no, and refuses the attempts that are as old |
/// | `TxnDecide` | the only group | checks the reads and applies the writes, as a command of the session |
/// | `TxnReserve`, `TxnFinish` | any | lock keys before they are read, and release them |
/// | `TxnClose` | a group that is deleted next | refuses all further transactions |
/// | `TxnSuspend`, `TxnResume` | a group that a restore replaces | refuses transactions until the restore ends |
///
/// - A prepared transaction cannot fail to commit. So its keys and their leases are locked, and
///   neither quota nor alarms are checked again. [PartCheck] computes its sums, and lists the keys
///   of the ranges that it deletes, before it is stored.
/// - The client's session keeps the outcome as long as the client needs it. `SETTLE` records
///   "aborted" unless the transaction has committed.
///
/// The journals and archives of earlier versions have a two-phase commit. `TxnPrepare` locks in the
/// participants, `TxnDecide` names the positions of these prepares, and `TxnFinish` commits only a
/// prepare at such a position. Neither protocol ends or adopts a prepare of the other.
///
/// `io.quorate.services.commit` describes the protocol between groups.
@NullMarked
package io.quorate.store.etcd.commit;

import org.jspecify.annotations.NullMarked;
