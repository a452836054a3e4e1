/// The faults of a run.
///
/// [Profile] draws them in advance, and [Faults] applies them to a world.
@NullMarked
package io.quorate.simulation.faults;

import org.jspecify.annotations.NullMarked;
