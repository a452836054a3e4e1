package io.quorate.store.state.snapshot;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.replica.ports.StateMachine;
import org.jspecify.annotations.Nullable;

/// Gives a store the state of a snapshot file, with its sessions and its position in the log. The
/// store can then apply the log entries that followed the snapshot, which it cannot do after a
/// restore.
///
/// The caller protects the file against damage, because this class does not verify its SHA-256.
public final class SnapshotInstallation {
  private final StateMachine<?> store;
  private final StateMachine.Installation installation;
  private final SnapshotParts parts = new SnapshotParts(this::addPart);
  private SnapshotFormat.@Nullable Head head;

  /// Begins to install a snapshot file in `store`.
  ///
  /// @param directory the directory for the new state. No earlier state of this store may have had
  ///   this name
  public SnapshotInstallation(StateMachine<?> store, String directory) {
    this.store = store;
    this.installation = store.install(directory);
  }

  /// Takes the next bytes of the file.
  public void add(Bytes chunk) throws MalformedException {
    parts.add(chunk);
  }

  private void addPart(Bytes part) throws MalformedException {
    if (head == null) {
      head = SnapshotFormat.Head.CODEC.decode(part);
    } else {
      installation.add(part);
    }
  }

  /// Completes the installation, and switches the store to the new state.
  ///
  /// @return the head of the snapshot
  /// @throws MalformedException if the snapshot is incomplete
  public SnapshotFormat.Head finish() throws MalformedException {
    installation.finish();
    store.switchTo(installation);
    return requireNonNull(head);
  }
}
