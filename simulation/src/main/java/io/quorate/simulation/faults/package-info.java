/// The faults that are injected into a simulation run.
///
/// [Profile] draws them in advance, and [Faults] applies them to a world.
@NullMarked
package io.quorate.simulation.faults;

import org.jspecify.annotations.NullMarked;
