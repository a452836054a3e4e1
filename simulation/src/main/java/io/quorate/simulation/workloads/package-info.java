/// The clients of a simulated cluster. Each [Workload] checks what its clients observe.
@NullMarked
package io.quorate.simulation.workloads;

import org.jspecify.annotations.NullMarked;
