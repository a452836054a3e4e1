/// Checks of the invariants of Multi-Paxos. `docs/internals/testing.md` lists them by id.
/// [PaxosWatch] is the entry point.
@NullMarked
package io.quorate.simulation.paxos;

import org.jspecify.annotations.NullMarked;
