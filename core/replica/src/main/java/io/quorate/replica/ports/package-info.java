/// What a replica needs from its node and its state machine, and what it reports to them.
@NullMarked
package io.quorate.replica.ports;

import org.jspecify.annotations.NullMarked;
