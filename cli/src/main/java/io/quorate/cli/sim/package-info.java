/// `quorate sim`: runs seeds of the simulator, and reports the first that fails.
@NullMarked
package io.quorate.cli.sim;

import org.jspecify.annotations.NullMarked;
