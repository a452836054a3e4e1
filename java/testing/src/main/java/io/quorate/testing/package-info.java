/// Tests a user's state machine in the simulator. [MachineSimulation] is the only public type.
@NullMarked
package io.quorate.testing;

import org.jspecify.annotations.NullMarked;
