package io.quorate.cli.admin.backup;

import io.quorate.archive.replay.Workspace;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.replica.ports.WorkQueue;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.ScratchDirectory;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.services.groups.KvStores;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.GroupEngines;
import java.io.IOException;
import java.nio.file.Path;

/// The stores of a replay, in a temporary directory.
final class RocksWorkspace implements Workspace {
  private final ScratchDirectory scratch;
  private final RocksEngines engines;
  private final WorkQueue work = new WorkQueue();
  private final KvStores stores;

  /// For Ctrl-C.
  private final Thread atExit = new Thread(this::deleteAtExit);

  /// @param parent gets the temporary directory
  RocksWorkspace(Path parent) {
    try {
      scratch = new ScratchDirectory(parent, "quorate-replay-");
    } catch (IOException e) {
      throw new UsageException(
          "cannot create a temporary directory in %s: %s. See --work-dir"
              .formatted(parent, FileErrors.reason(parent.resolve("any"), e)));
    }
    Runtime.getRuntime().addShutdownHook(atExit);
    var directory = scratch.content();
    engines = new RocksEngines(directory.resolve("store"));
    stores =
        new KvStores(
            new StorePorts(engines, work, work),
            new GroupEngines(engines.in(directory.resolve("groups"))),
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

  private void deleteAtExit() {
    try {
      scratch.close();
    } catch (IOException e) {
      System.err.println("quorate: delete the temporary directory " + scratch.content());
    }
  }

  @Override
  public void close() throws IOException {
    ShutdownHook.remove(atExit);
    engines.close();
    scratch.close();
  }
}
