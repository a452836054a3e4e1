/// Reads snapshot files and creates the data of a new cluster from them or from the replicas of one
/// node. Also converts snapshots to the format of etcd.
@NullMarked
package io.quorate.server.restore;

import org.jspecify.annotations.NullMarked;
