/// Clients whose rights change while they call.
@NullMarked
package io.quorate.simulation.workloads.users;

import org.jspecify.annotations.NullMarked;
