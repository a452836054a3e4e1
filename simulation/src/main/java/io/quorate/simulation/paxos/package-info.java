/// Checks of the invariants of Multi-Paxos. `docs/internals/testing.md` lists them by id.
/// [PaxosChecker] is the entry point.
@NullMarked
package io.quorate.simulation.paxos;

import org.jspecify.annotations.NullMarked;
