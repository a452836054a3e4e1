/// Performs one simulation run, which a single seed determines.
///
/// [Mix] draws the cluster and its workloads, and [Simulation] runs the phases. In some runs, an
/// [Operator] also changes the members and protocols.
@NullMarked
package io.quorate.simulation.runs;

import org.jspecify.annotations.NullMarked;
