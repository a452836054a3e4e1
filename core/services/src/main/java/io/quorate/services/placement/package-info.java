/// Chooses the nodes of the groups that have a configured number of replicas. This package only
/// writes the plan, and `services.members` makes each move. So a wrong choice loses no data. The
/// rules are in `docs/decisions/0013-placement-only-writes-the-plan.md`.
///
/// | class | task |
/// | --- | --- |
/// | [Placer] | a pure function from the plan and the state of the nodes to moves |
/// | [Balance] | finds the moves that spread groups over zones, disks and nodes |
/// | [Reason] | why a group moves or waits |
/// | [Disks] | the sizes of groups, and the room of each node |
/// | [NodeLoads] | counts the replicas of each node, and chooses among nodes |
/// | [PlacerTask] | runs the placer on the leader of `default` |
@NullMarked
package io.quorate.services.placement;

import org.jspecify.annotations.NullMarked;
