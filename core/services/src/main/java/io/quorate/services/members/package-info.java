/// Changes of members, protocols and options on a live cluster.
///
/// | class | task |
/// | --- | --- |
/// | [ClusterService], [MembersService], [SwitchService] | take the requests of operators |
/// | [JoinService] | answers empty nodes that ask to join |
/// | [Planner] | writes changes into the plan in `default` |
/// | [QuorumCheck], [Reports] | refuse a change that would lose a quorum |
/// | [Steering], [NextEra] | lead each group to its plan, one era at a time |
///
/// A request only changes the plan. So the change continues if its node or its client fails.
/// `docs/decisions/0006-changes-are-eras.md` has the rules and their reasons.
@NullMarked
package io.quorate.services.members;

import org.jspecify.annotations.NullMarked;
