package io.quorate.archive.replay;

import io.quorate.replica.ports.WorkQueue;
import io.quorate.services.groups.KvStores;
import java.io.Closeable;
import java.io.IOException;

/// Port to the temporary storage of one replay, which starts empty.
public interface Workspace extends Closeable {
  /// Creates workspaces. Each replay gets a new one.
  interface Factory {
    Workspace open() throws IOException;
  }

  KvStores stores();

  /// The work queue that runs the background work of this workspace's stores.
  WorkQueue work();
}
