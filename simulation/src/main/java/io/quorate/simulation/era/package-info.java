/// Checks of a cluster whose members and protocols change: E1 to E8 and N1 to N4 of
/// `docs/internals/testing.md`. [ClusterChecker] is the entry point. It keeps the checks of one
/// protocol for each era of each group.
@NullMarked
package io.quorate.simulation.era;

import org.jspecify.annotations.NullMarked;
