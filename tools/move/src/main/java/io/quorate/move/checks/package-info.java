/// The dry run: finds the members of etcd, and compares what clients will meet on both sides.
@NullMarked
package io.quorate.move.checks;

import org.jspecify.annotations.NullMarked;
