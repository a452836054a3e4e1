package io.quorate.simulation.world;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.SnapshotReader;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.engine.Engines;
import java.util.OptionalLong;

/// Saves and restores snapshot files in memory.
public final class SnapshotFiles {
  private SnapshotFiles() {}

  /// Appends the remaining chunks of a snapshot to a file, and closes the snapshot.
  /// `StoreSnapshot.measure` must have completed before.
  public static void take(StoreSnapshot snapshot, WireWriter file) {
    snapshot.next(chunk -> {
      file.raw(chunk.bytes());
      if (chunk.last()) {
        snapshot.close();
      } else {
        take(snapshot, file);
      }
    });
  }

  /// Passes all parts of a file to a reader.
  public static void read(Bytes file, SnapshotReader reader) throws MalformedException {
    var in = new WireReader(file);
    SnapshotReader.checkBeginning(in.u32(), in.u32());
    for (int length = in.u32(); length > 0; length = in.u32()) {
      reader.add(in.raw(length));
    }
  }

  /// Creates a store of a new cluster, as `quorate snapshot restore` does.
  public static SnapshotReader.Restored restore(
      Bytes file, Engines engines, OptionalLong bump, GroupDirectory groups)
      throws MalformedException {
    var reader = new SnapshotReader(engines, "1");
    read(file, reader);
    return reader.finish(file.from(file.length() - SnapshotFormat.TRAILER), bump, groups);
  }
}
