/// Carries writes, reads and requests about leases to the leader of a group.
@NullMarked
package io.quorate.node.requests;

import org.jspecify.annotations.NullMarked;
