package io.quorate.cli.admin.backup;

import io.quorate.archive.replay.Workspace;
import io.quorate.replica.ports.WorkQueue;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.services.groups.KvStores;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.groups.GroupEngines;
import java.io.IOException;
import java.nio.file.Path;

/// The stores of a replay, in a temporary directory.
final class RocksWorkspace implements Workspace {
  private final TemporaryDirectory directory;
  private final RocksEngines engines;
  private final WorkQueue work = new WorkQueue();
  private final KvStores stores;

  /// Creates empty RocksDB stores for a replay.
  ///
  /// @param parent the directory in which the temporary directory is created
  RocksWorkspace(Path parent) {
    directory = new TemporaryDirectory(parent);
    engines = new RocksEngines(directory.path().resolve("store"));
    stores =
        new KvStores(
            new StorePorts(engines, work, work),
            new GroupEngines(engines.in(directory.path().resolve("groups"))),
            StoreLimits.DEFAULT,
            (_, _) -> {});
  }

  @Override
  public KvStores stores() {
    return stores;
  }

  @Override
  public WorkQueue work() {
    return work;
  }

  @Override
  public void close() throws IOException {
    try (directory) {
      engines.close();
    }
  }
}
