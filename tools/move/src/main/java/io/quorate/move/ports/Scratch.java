package io.quorate.move.ports;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Meta;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Temporary disk space for etcd's snapshot and changes, until they have been copied into the
/// group. Nothing in it outlasts the command.
public interface Scratch {
  /// A queue whose producer runs in the background.
  interface Spool extends AutoCloseable {
    /// Takes the oldest item; null if none comes within the time.
    ///
    /// @throws MoveException instead of waiting for an item, if the producer has thrown that
    ///   exception
    @Nullable Bytes poll(Duration time);

    /// Stops the producer, and waits until it has stopped.
    @Override
    void close();
  }

  /// A snapshot in etcd's format.
  interface Snapshot extends AutoCloseable {
    /// What a snapshot contains besides its keys and leases: its revisions, users and roles.
    record Content(Meta.Revisions revisions, StoreImport.Users users) {}

    void append(ByteString piece);

    /// Fails unless the appended pieces form a complete snapshot with the right checksum.
    void verify();

    /// Passes all changes in the snapshot to a consumer, in the order of their revisions.
    ///
    /// @param work names this pass in the progress log
    Content read(String work, Consumer<KeyChange> changes);

    @Override
    void close();
  }

  /// The source of a spool's items. It is called repeatedly, and each call adds the items that
  /// arrive within a short time.
  interface Producer {
    void produce(Consumer<Bytes> spool);
  }

  Spool newSpool(Producer producer);

  Snapshot newSnapshot();
}
