/// Clients that commit transactions across groups.
@NullMarked
package io.quorate.simulation.workloads.transactions;

import org.jspecify.annotations.NullMarked;
