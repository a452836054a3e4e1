/// Locks, elections and queues of clients.
///
/// These services are built on the other services of their group, like the recipes of etcd's
/// clients: [LocalCalls] calls those services with the same checks, limits and errors. Nodes keep
/// no state for an owner, only for the calls that wait.
///
/// - [LockService] and [ElectionService] are etcd's. [OwnerQueue] describes how their clients wait.
/// - [QueueService] is Quorate's, and the Java client uses it. The calls that wait in the same
///   queue share a [LiveQueue].
@NullMarked
package io.quorate.services.queue;

import org.jspecify.annotations.NullMarked;
