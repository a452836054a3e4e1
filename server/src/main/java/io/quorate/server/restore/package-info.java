/// Reads snapshot files and creates the data of a new cluster from them or from the replicas of one
/// node.
@NullMarked
package io.quorate.server.restore;

import org.jspecify.annotations.NullMarked;
