/// Checks of the invariants that all protocols share: agreement on durable entries (C1 to C4),
/// linearizable reads (C7), messages that durable records support (C8), overlapping quorums,
/// snapshots and restarts (C10 to C12), and one leader per term. [ConsensusChecker] is the entry
/// point.
@NullMarked
package io.quorate.simulation.consensus;

import org.jspecify.annotations.NullMarked;
