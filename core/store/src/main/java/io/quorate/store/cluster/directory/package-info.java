/// The directory of a cluster, which the group `default` holds: its nodes, its groups, and the plan
/// for both.
///
/// The [ClusterPlan] describes the desired state. Each node has a [Seat], and each group has a
/// [Target] and its last confirmed era. Commands change only the plan. Each group's leader then
/// moves its group towards the plan, so a change does not depend on a coordinating process that
/// could crash. See `docs/decisions/0006-changes-are-eras.md`.
@NullMarked
package io.quorate.store.cluster.directory;

import org.jspecify.annotations.NullMarked;
