/// Administrators who change the cluster through the real Java client.
@NullMarked
package io.quorate.simulation.workloads.admins;

import org.jspecify.annotations.NullMarked;
