package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Keys;
import java.util.Optional;

/// The stored record that names the latest snapshot of a machine. A new machine has an empty
/// snapshot at the start of its log.
///
/// @param keep the store compacts up to this revision, and no further. It is the revision of the
///   previous snapshot, so that a copy which lags a little need not load the latest one
/// @param place the point in the log up to which the snapshot includes the commands
record Head(long keep, String type, Place place, Content content) {
  private static final int FORMAT = 1;

  /// Describes the stored chunks of a snapshot.
  ///
  /// @param writer the copy that has saved it
  /// @param checksum the CRC-32C of all chunks
  record Content(long writer, int chunks, long bytes, long checksum) {
    static final Content NONE = new Content(0, 0, 0, 0);
  }

  /// A [Head] together with the revisions of its key in the store.
  ///
  /// @param created the key's create revision, which tells a machine from an earlier one in the
  ///   same group
  /// @param modified the key's last revision, at which the snapshot's chunks are read
  record Stored(Head head, long created, long modified) {}

  static Head ofNew(String type, int version) {
    return new Head(0, type, new Place(0, 0, 0, 0, version, 0), Content.NONE);
  }

  ByteString encode() {
    return new Fields()
        .with("keep", keep) // the store expects this field in the first line
        .with("format", FORMAT)
        .with("type", type)
        .with("version", place.version())
        .with("revision", place.revision())
        .with("bundles", place.bundles())
        .with("position", place.position())
        .with("time", place.millis())
        .with("log-bytes", place.logBytes())
        .with("writer", content.writer)
        .with("chunks", content.chunks)
        .with("bytes", content.bytes)
        .with("checksum", content.checksum)
        .encode();
  }

  /// Decodes a stored [Head], or returns nothing if the value is not a head of this format.
  static Optional<Stored> decode(KeyValue stored) {
    var in = Fields.of(stored.getValue());
    try {
      var place =
          new Place(
              Math.max(in.number("revision"), stored.getCreateRevision()),
              in.number("bundles"),
              in.number("position"),
              in.number("time"),
              in.count("version"),
              in.number("log-bytes"));
      var content =
          new Content(
              in.number("writer"), in.count("chunks"), in.number("bytes"), in.number("checksum"));
      var head = new Head(in.number("keep"), in.text("type"), place, content);
      return in.count("format") == FORMAT
          ? Optional.of(new Stored(head, stored.getCreateRevision(), stored.getModRevision()))
          : Optional.empty();
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /// Reads the machine's [Head] from the store. The result is empty if the group has none.
  static Promise<Optional<Stored>> find(Task task) {
    return task.read(KVGrpc.getRangeMethod(), Keys.single(MachineKeys.HEAD).range().build())
        .then(response ->
            response.getKvsCount() == 0
                ? Promise.of(Optional.empty())
                : decode(response.getKvs(0))
                    .map(head -> Promise.of(Optional.of(head)))
                    .orElseGet(() -> Promise.failed(Stops.unreadable(response.getKvs(0)))));
  }

  /// Reads the [Head] of an existing machine, and fails if that machine has been deleted.
  ///
  /// @param created the create revision of the head's key, which distinguishes the machine from a
  ///   later one in the same group
  static Promise<Stored> read(Task task, long created) {
    return find(task)
        .then(found ->
            found
                .filter(head -> head.created == created)
                .map(Promise::of)
                .orElseGet(() -> Promise.failed(Stops.deleted())));
  }
}
