/// Finds the replica that serves a call. [ReplicaRouting] chooses between this node and another
/// one, and [GroupRouting] then passes the call to the services of its group.
@NullMarked
package io.quorate.services.routing;

import org.jspecify.annotations.NullMarked;
