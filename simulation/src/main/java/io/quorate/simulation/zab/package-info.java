/// Checks of the invariants of Zab. `docs/internals/testing.md` lists them by id. [ZabChecker] is
/// the entry point.
@NullMarked
package io.quorate.simulation.zab;

import org.jspecify.annotations.NullMarked;
