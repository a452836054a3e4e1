/// Serves a group of which this node has no replica, through a node that has one.
///
/// The whole call is forwarded, with the client's metadata and credentials. The serving node checks
/// the rights again, and forwards nothing further. The forwarding node keeps no state beyond the
/// open call and each group's leader. The rules are in
/// `docs/decisions/0012-a-node-forwards-whole-calls.md`.
///
/// | class | task |
/// | --- | --- |
/// | [Forwarder] | opens forwarded calls and streams |
/// | [Attempts] | tries the voters of a group in turn, the leader first, until one has a fit replica |
/// | [ForwardedCall], [ForwardedStream] | the client's side |
/// | [ReplicaHints] | tells the client which nodes have the replica |
/// | [ForwardedServer] | passes the calls of other nodes to the services |
/// | [ResponseQueue] | holds responses until the forwarding node has room for them |
/// | [Message] | what the two nodes send each other |
@NullMarked
package io.quorate.services.forwarding;

import org.jspecify.annotations.NullMarked;
