/// A cluster of real nodes with simulated clocks, disks and network.
///
/// [World] is the environment, and [SimulatedCluster] the nodes and groups in it.
@NullMarked
package io.quorate.simulation.world;

import org.jspecify.annotations.NullMarked;
