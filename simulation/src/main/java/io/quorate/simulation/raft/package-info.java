/// Checks of the invariants of Raft. `docs/internals/testing.md` lists them by id. [RaftChecker] is
/// the entry point.
@NullMarked
package io.quorate.simulation.raft;

import org.jspecify.annotations.NullMarked;
