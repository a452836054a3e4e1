package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An ordered key-value storage engine: a port, implemented by RocksDB in production.
///
/// The engine needs no write-ahead log, because the node's journal serves as one. After a crash,
/// the engine is back in the state of the last [#sync], or a later one. Keys are ordered as
/// unsigned bytes, in three separate families.
///
/// One thread at a time may write and sync; any thread may read meanwhile. Storage errors are
/// thrown as [EngineException] and stop the node.
public interface Engine extends EngineView, AutoCloseable {
  /// The key spaces. Each is ordered on its own.
  enum Family {
    /// The family that holds every change, keyed by revision. It is written in ascending order, and
    /// mostly read by revision.
    REV,
    /// The family that indexes the versions of every key, by key.
    IDX,
    /// The family that holds metadata, leases, alarms and nodes.
    META
  }

  /// Estimates of the engine's disk use, in bytes.
  ///
  /// @param held the size of obsolete files that are kept until a read ends
  /// @param live the size of the data that are not known to be obsolete
  record DiskUse(long all, long held, long live) {}

  /// Applies a batch atomically. Reads that start later see it; a later [#sync] makes it durable.
  void write(Batch batch);

  /// Begins to add many new entries to a family, faster than batches would.
  Loader load(Family family);

  /// Removes all keys of a family from `from` to `to`, which is exclusive.
  default void removeRange(Family family, Bytes from, Bytes to) {
    var batch = new Batch();
    try (var cursor = cursor(family, from, to)) {
      for (; cursor.isValid(); cursor.next()) {
        batch.remove(family, cursor.key());
      }
    }
    if (!batch.isEmpty()) {
      write(batch);
    }
  }

  /// A view of the current state, fixed until it is closed.
  Snapshot snapshot();

  /// Makes the current state durable, and keeps the engine's own files with that state so that they
  /// can be copied. Only the writing thread may call this method.
  ///
  /// @return null if the engine has no files of its own, or cannot keep them
  default @Nullable Export export() {
    return null;
  }

  /// Makes everything written so far durable, in all families at once: a crash never leaves them in
  /// different states.
  void sync();

  /// The value that a key of [Family#META] would have after a crash now; null if there is none.
  @Nullable Bytes durable(Bytes key);

  /// Makes everything written so far durable and starts to reclaim the space of deleted data.
  /// Returns before that is done. Data that an open snapshot can read are reclaimed after it is
  /// closed.
  ///
  /// @param done is called once at the end, on any thread, with the error if there was one. It is
  ///   not called if the engine is closed before
  void defragment(Consumer<Optional<String>> done);

  /// Defragments only the keys from `from` to `to`, in all families.
  default void defragment(Bytes from, Bytes to, Consumer<Optional<String>> done) {
    defragment(done);
  }

  /// Like [#defragment(Bytes, Bytes, Consumer)], for keys that are all removed and will never be
  /// written again. It ends only when no file contains their keys or values, so it waits until
  /// older snapshots are closed.
  default void erase(Bytes from, Bytes to, Consumer<Optional<String>> done) {
    defragment(from, to, done);
  }

  /// Starts to rewrite data of earlier formats, which may grow. A following [#defragment] waits for
  /// that.
  ///
  /// @param maxBytes the conversion ends early if [#bytesOnDisk()] reaches this size
  default void convert(long maxBytes) {}

  /// Whether [#tidy] has work. Any thread may ask.
  default boolean needsTidying() {
    return false;
  }

  /// Does a short step of background work, on the thread that writes. An engine with threads of its
  /// own has nothing to do.
  default void tidy() {}

  /// Returns the folder of files for data that the engine itself should not hold.
  Folder folder();

  /// Disk space in use, in bytes.
  long bytesOnDisk();

  /// Disk space that the keys from `from` to `to` use in all families, in bytes: an estimate.
  default long bytesOnDisk(Bytes from, Bytes to) {
    long bytes = 0;
    for (var family : Family.values()) {
      try (var cursor = cursor(family, from, to)) {
        for (; cursor.isValid(); cursor.next()) {
          bytes += cursor.key().length() + cursor.value().length();
        }
      }
    }
    return bytes;
  }

  /// Returns an upper bound on the part of [#bytesOnDisk()] that is still in write buffers.
  default long bytesUnflushed() {
    return 0;
  }

  /// Returns [#bytesOnDisk()] together with what the engine knows about its dead space. This may
  /// read the disk.
  default DiskUse diskUse() {
    long bytes = bytesOnDisk();
    return new DiskUse(bytes, 0, bytes);
  }

  /// Closes the engine. All snapshots and cursors have to be closed before, and no other method may
  /// be called afterwards.
  @Override
  void close();

  /// Adds entries to the engine as sorted files. Any of the entries may become durable at any time,
  /// even before earlier batches do. Only the thread that writes to the engine may use a loader.
  interface Loader extends AutoCloseable {
    /// Adds an entry to the load.
    ///
    /// @param key must be greater than all earlier keys of this loader, and must not be in the
    ///   engine
    void add(Bytes key, Bytes value);

    /// Ends the load, and makes all its entries visible and durable.
    void finish();

    /// Closes the loader, and drops the entries that are not in the engine yet.
    @Override
    void close();
  }

  /// The engine's own files at one moment, without the files of its [Folder]. Another engine takes
  /// them through [Engines#replaceFiles]. Any thread may use an export, but only one at a time.
  interface Export extends AutoCloseable {
    /// The next bytes of one of the exported files.
    record Part(String name, Bytes bytes) {}

    /// Reads the next part of the exported files, of at most `bytes` bytes. The files come in the
    /// order of their names.
    ///
    /// @return null after the last file
    /// @throws EngineException if the file is damaged
    @Nullable Part next(int bytes);

    @Override
    void close();
  }

  /// A fixed state of the engine.
  interface Snapshot extends EngineView, AutoCloseable {
    @Override
    void close();
  }
}
