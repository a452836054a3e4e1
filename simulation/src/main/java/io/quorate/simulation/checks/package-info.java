/// The interface between a simulated world and its invariant checks.
@NullMarked
package io.quorate.simulation.checks;

import org.jspecify.annotations.NullMarked;
