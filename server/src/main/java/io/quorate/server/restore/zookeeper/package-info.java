/// Converts between the files of a ZooKeeper and a tree.
///
/// For an import, [ZooKeeperData] chooses the files. [SnapshotLoader] and [TransactionLog] read
/// them into a [MemoryTree], which then becomes the keys of a tree. [ZooKeeperExport] goes the
/// other way, with [SnapshotWriter]. Like ZooKeeper itself, both hold all znodes in memory.
@NullMarked
package io.quorate.server.restore.zookeeper;

import org.jspecify.annotations.NullMarked;
