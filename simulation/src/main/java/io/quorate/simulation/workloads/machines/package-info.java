/// The workload that runs copies of a user's state machine.
@NullMarked
package io.quorate.simulation.workloads.machines;

import org.jspecify.annotations.NullMarked;
