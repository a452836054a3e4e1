/// Checks of the invariants that all protocols share: C1 to C4, C7, C8, C10 to C12, and one leader
/// per term. [ConsensusChecker] is the entry point.
@NullMarked
package io.quorate.simulation.consensus;

import org.jspecify.annotations.NullMarked;
