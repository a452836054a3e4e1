/// Tells other nodes which replicas this node knows, and adapts answers for a client to which one
/// group is the whole cluster.
@NullMarked
package io.quorate.services.routing;

import org.jspecify.annotations.NullMarked;
