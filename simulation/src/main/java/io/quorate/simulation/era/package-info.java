/// Checks of a cluster whose members and protocols change: the invariants of eras (E1 to E8) and of
/// membership (N1 to N4) in `docs/internals/testing.md`. [ClusterChecker] is the entry point. It
/// keeps the checks of one protocol for each era of each group.
@NullMarked
package io.quorate.simulation.era;

import org.jspecify.annotations.NullMarked;
