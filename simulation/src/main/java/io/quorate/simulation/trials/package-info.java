/// Trials, which are checks that need a healthy cluster at their start. Each trial injects at most
/// one long fault of its own, so it knows which nodes must serve. Trials run after the checks of a
/// run's workloads.
@NullMarked
package io.quorate.simulation.trials;

import org.jspecify.annotations.NullMarked;
