/// ZooKeeper's client protocol, as of version 3.9.
///
/// A connection carries [Frames]. The first is a [ConnectRequest], and each later one is a
/// [Packet]. [Replies] encodes the node's side. All of them use the types of [Jute].
///
/// Paths and names stay bytes. ZooKeeper's own jars are not used, because they would clash with the
/// jars of a program that embeds a node.
@NullMarked
package io.quorate.store.zookeeper.wire;

import org.jspecify.annotations.NullMarked;
