/// Checks a user's state machine, and the client's code that replicates it.
///
/// The copies record each command that they apply, and each answer and read, in a [MachineHistory].
/// Afterwards a [Reference] applies the log without any snapshot. It must give the same answers and
/// reads at the same positions. This needs no model of the machine, and no search.
@NullMarked
package io.quorate.simulation.machines;

import org.jspecify.annotations.NullMarked;
