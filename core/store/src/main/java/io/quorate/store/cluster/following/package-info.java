/// The state and the commands of a group that follows a running etcd.
@NullMarked
package io.quorate.store.cluster.following;

import org.jspecify.annotations.NullMarked;
