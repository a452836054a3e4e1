/// The cluster's metadata. The subpackage `users` holds the users, `directory` the nodes and
/// groups, and `restore` the restore of a group.
@NullMarked
package io.quorate.store.cluster;

import org.jspecify.annotations.NullMarked;
