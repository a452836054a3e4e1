/// The cluster's metadata: `users`, the `directory` of nodes and groups, and the `restore` of a
/// group.
@NullMarked
package io.quorate.store.cluster;

import org.jspecify.annotations.NullMarked;
