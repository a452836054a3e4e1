/// A node without its sockets, files and threads: the host of groups. It knows no state machine.
///
/// A node belongs to one loop. Each event, such as a message, a request or a finished flush, is
/// only queued. Then one turn handles all of them: see [Node#turn].
///
/// | class | task |
/// | --- | --- |
/// | [Node] | starts and connects the other parts |
/// | [NodeTurns] | the steps of a turn |
/// | [Connections] | the links to other nodes, built from the packages `peers`, `calls` and `distance` |
/// | [GroupTable] | opens and deletes the node's replicas |
/// | [Group] | a node's part in one group |
/// | `requests` | sends writes, reads and lease requests to the leader |
/// | [Questions] | asks other replicas, and matches their answers |
/// | [Startup] | from when this node takes part |
/// | [Enrolment] | how an empty node gets its ids from a running cluster |
///
/// After a restart, a node takes no part before all other voters have answered, are unreachable, or
/// were silent for an election timeout. They know whether its data directory is an older copy: see
/// `docs/decisions/0002-identity-follows-the-disk.md`.
@NullMarked
package io.quorate.node;

import org.jspecify.annotations.NullMarked;
