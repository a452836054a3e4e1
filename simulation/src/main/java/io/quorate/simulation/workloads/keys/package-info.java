/// Clients that use keys, watches, leases, sessions and locks.
@NullMarked
package io.quorate.simulation.workloads.keys;

import org.jspecify.annotations.NullMarked;
