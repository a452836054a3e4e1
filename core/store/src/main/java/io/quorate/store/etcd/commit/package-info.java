/// A group's part in transactions across groups: two-phase commit, in which each participant is a
/// replicated group.
///
/// | command | in | effect |
/// | --- | --- | --- |
/// | `TXN_PREPARE` | the participants | checks that nothing read has changed, locks keys, stores the writes |
/// | `TXN_DECIDE` | the coordinator | checks its own reads, applies its own writes, records the decision |
/// | `TXN_FINISH` | the participants | applies or drops the writes, and releases the locks |
/// | `TXN_FORGET` | the coordinator | drops decisions that all participants have followed |
/// | `TXN_RESERVE` | any | locks keys before they are read, for a transaction that has met conflicts |
/// | `TXN_CLOSE` | a group that is deleted next | refuses all further transactions |
/// | `TXN_SUSPEND`, `TXN_RESUME` | a group that a restore replaces | refuses transactions until the restore ends |
///
/// - A prepared transaction cannot fail to commit. So its keys and their leases are locked, and
///   neither quota nor alarms are checked again. [PartCheck] computes its sums, and lists the keys
///   of the ranges that it deletes, before it is stored.
/// - `TXN_DECIDE` is a command of the client's session. The session keeps the first decision as
///   long as the client needs it, and accepts no decision afterwards. `SETTLE` records "aborted"
///   unless the transaction is decided.
/// - A decision names the prepares that it is based on. Messages may be late or repeated, so a
///   participant can hold another prepare of the same transaction. Such a prepare is dropped.
/// - A participant forgets a transaction when it ends.
///
/// `io.quorate.services.commit` describes the protocol between groups.
@NullMarked
package io.quorate.store.etcd.commit;

import org.jspecify.annotations.NullMarked;
