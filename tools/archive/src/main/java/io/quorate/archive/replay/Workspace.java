package io.quorate.archive.replay;

import io.quorate.replica.ports.WorkQueue;
import io.quorate.services.groups.KvStores;
import java.io.Closeable;
import java.io.IOException;

/// Port to the empty storage of one replay.
public interface Workspace extends Closeable {
  /// Each replay gets a new workspace.
  interface Factory {
    Workspace open() throws IOException;
  }

  KvStores stores();

  /// The worker of those stores.
  WorkQueue work();
}
