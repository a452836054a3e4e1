/// Checks that need a healthy cluster to begin with. Each strikes one long fault of its own, or
/// none, so it knows which nodes must serve. They run after the checks of a run's workloads.
@NullMarked
package io.quorate.simulation.trials;

import org.jspecify.annotations.NullMarked;
