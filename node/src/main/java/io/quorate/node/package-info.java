/// A node without its sockets, files and threads: its groups, its messages to other nodes, and the
/// etcd services as plain asynchronous calls.
///
/// A node belongs to one loop. Each event, such as a message, a request or a finished flush, is
/// only queued. Then one turn handles all of them: see [Node#turn].
///
/// | class | task |
/// | --- | --- |
/// | [Node] | the turn, the journal and the links |
/// | [GroupTable] | opens and deletes the node's replicas |
/// | [Group] | a node's part in one group |
/// | [Proposals], [Barriers], [LessorRequests] | send writes, reads and lease requests to the leader |
/// | [Questions] | asks other replicas, and matches their answers |
/// | [PeerTransport] | exchanges frames with other nodes |
/// | [FailureDetector] | finds the nodes that are down, for the groups that sleep |
/// | [Peers] | the other nodes, and their addresses |
/// | [Handshake], [PeerDisks] | whom this node welcomes, and which data directory belongs to which node |
/// | [Startup], [Admission] | from when this node takes part |
/// | [Enrolment], [Join] | how an empty node gets its ids from a running cluster |
///
/// After a restart, a node takes no part before all other voters have answered, are unreachable, or
/// were silent for an election timeout. They know whether its data directory is an older copy: see
/// `docs/decisions/0002-identity-follows-the-disk.md`.
@NullMarked
package io.quorate.node;

import org.jspecify.annotations.NullMarked;
