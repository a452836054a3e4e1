/// Assembles the groups of a node: [KvStores] opens their stores, and [ServedGroups] starts their
/// services. The server and the simulator both use these classes, with different ports.
@NullMarked
package io.quorate.node.groups;

import org.jspecify.annotations.NullMarked;
