/// The Java client in a simulated world.
@NullMarked
package io.quorate.simulation.workloads.clients;

import org.jspecify.annotations.NullMarked;
