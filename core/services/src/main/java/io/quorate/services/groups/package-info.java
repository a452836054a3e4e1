/// The groups of a node. [KvStores] opens their stores, and [ServedGroups] starts their services.
/// The server and the simulator both use these classes, with different ports.
///
/// [GroupKeeper] follows the directory of groups, and [GroupRouting] passes each call to its group.
/// [ConsistentCut] takes snapshots of all groups at one moment, and [BackupService] streams them.
@NullMarked
package io.quorate.services.groups;

import org.jspecify.annotations.NullMarked;
