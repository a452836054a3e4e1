/// Judges the health of the cluster. `quorate status` and the console show the findings, and have
/// no rules of their own.
///
/// [HealthService] gathers the [Facts]. The rules are functions of these facts:
///
/// | class | findings about |
/// | --- | --- |
/// | [NodeRules] | nodes that are down, awaited, behind or nearly full |
/// | [QuorumRules] | groups that lack a leader, a quorum, a replica or a margin, and their zones |
/// | [DataRules] | alarms, quotas, and moves from etcd |
@NullMarked
package io.quorate.services.health;

import org.jspecify.annotations.NullMarked;
