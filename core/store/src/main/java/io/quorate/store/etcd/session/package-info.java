/// Sessions: a client's identity with numbered writes, so that a write takes effect once, even if
/// its answer was lost and the client repeated it at another node.
///
/// - Each command of a session has a sequence number. The store keeps the command's answer
///   atomically with its changes. A command that repeats a number gets that answer and has no other
///   effect.
/// - Each command also acknowledges the number up to which the client needs no more answers.
///   Commands with these numbers have no effect from then on, and their answers are deleted.
/// - To cancel a command, the client *settles* its number. If the command has not taken effect by
///   then, it never will.
/// - A session ends with its lease. Its id contains the position of the command that opened it, so
///   a log never uses an id twice. Clients know the id together with a random *salt*, because
///   another cluster or a recovered log may repeat the position.
/// - An *admin session* numbers the changes of an administrator. It has a fixed TTL in place of a
///   lease, because a tree, a corrupt group and a group that follows an etcd grant no leases, and a
///   tenant can have none in `default`.
///
/// Sessions are part of images and the same on all replicas, so nothing here may depend on the
/// settings or the memory of a node. A restore into a new cluster ends all sessions.
@NullMarked
package io.quorate.store.etcd.session;

import org.jspecify.annotations.NullMarked;
