/// Imports the data directory of a ZooKeeper, as version 3.9 writes it.
///
/// [ZooKeeperData] chooses the files. [SnapshotLoader] and [TransactionLog] read them into an
/// [ImportedTree], which then becomes the keys of a tree. Like ZooKeeper itself, the import holds
/// all znodes in memory.
@NullMarked
package io.quorate.server.restore.zookeeper;

import org.jspecify.annotations.NullMarked;
