/// Requests that meet the locks of transactions across groups, and the order in which they are
/// served.
///
/// - A request waits in [LockWaits] until the owner of the lock has ended, and is tried again.
/// - If it meets a second lock, it *claims* its keys with a notice in the group's log. Each node
///   then holds back new transactions that would lock these keys, until the request is served. A
///   read must not skip later locks instead: it could see a write that depends on a transaction,
///   and miss the transaction.
/// - A new transaction waits only for the claims that its node knows when the transaction arrives,
///   so transactions do not starve either. The transaction holds no locks yet, so there is no
///   deadlock.
/// - A *pause* is a notice that holds back new writes: in all groups for a backup, and in the named
///   groups for a read version.
///
/// Claims are not part of the replicated state. They expire by each node's own clock. A lost claim
/// can delay a request, but never changes a result.
@NullMarked
package io.quorate.services.contention;

import org.jspecify.annotations.NullMarked;
