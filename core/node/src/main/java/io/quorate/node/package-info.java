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
///
/// **Where each rule is decided**
///
/// | question | code |
/// | --- | --- |
/// | How far away is a node, or its quorum? | `distance/Distances`. `distance/Backlogs` knows how long data wait on a link. |
/// | Where should a group be led? | `LeaderChoice`, for each planned change of leader |
/// | May a hand-over begin, and has it failed? | `HandOvers` |
/// | How is another node? | `PeerHealth` combines the sensors below into one state, and has the table of states. |
/// | Is the host of a leader silent? | `peers/SilentHosts` asks the kernel, and each replica passes the answer to its protocol as a suspicion. |
/// | Is only the link to a follower cut? | `CutLinks` asks a third node. |
/// | Is a node too slow or too badly connected to lead? | `distance/Lags` has the measurements, and `distance/SickNodes` judges them. `SickLeader` chooses the successors. |
/// | May a group take commands yet? | `Group.requireFeatureLevel` holds them back, until `services/upkeep/FeatureLevelRaiser` has raised a low feature level. |
/// | When does a background task run? | `GroupTasks` |
/// | May a full replica stop following? | `FullDisks` at its leader. `replica/catchup/CatchUp` brings it back. |
/// | When has a deleted group left all files? | `Eraser` |
/// | Can a replica serve? | `Fitness` |
@NullMarked
package io.quorate.node;

import org.jspecify.annotations.NullMarked;
