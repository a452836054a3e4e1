/// Locks, semaphores, registrations and transactions, built on the calls, leases and watches of the
/// core. They are as deterministic and as internal as the core.
@NullMarked
package io.quorate.client.core.recipes;

import org.jspecify.annotations.NullMarked;
