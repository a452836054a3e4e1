/// The continuous backup in a simulated world.
@NullMarked
package io.quorate.simulation.workloads.archive;

import org.jspecify.annotations.NullMarked;
