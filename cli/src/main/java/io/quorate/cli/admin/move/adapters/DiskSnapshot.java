package io.quorate.cli.admin.move.adapters;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Scratch;
import io.quorate.server.restore.EtcdSnapshot;
import io.quorate.server.restore.Progress;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Version;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.security.MessageDigest;
import java.util.function.Consumer;

/// A snapshot of etcd in a file. It is hashed while it arrives.
final class DiskSnapshot implements Scratch.Snapshot {
  private final SpoolDirectory directory;
  private final SeekableByteChannel file;
  private final MessageDigest digest = SnapshotFormat.digest();

  /// The last bytes that have arrived. They are not hashed yet, because they may be the snapshot's
  /// checksum.
  private ByteString trailer = ByteString.EMPTY;

  DiskSnapshot(SpoolDirectory directory, SeekableByteChannel file) {
    this.directory = directory;
    this.file = file;
  }

  @Override
  public void append(ByteString piece) {
    var unhashed = trailer.concat(piece);
    int data = Math.max(0, unhashed.size() - SnapshotFormat.TRAILER);
    unhashed.substring(0, data).asReadOnlyByteBufferList().forEach(digest::update);
    trailer = unhashed.substring(data);
    try {
      for (var buffer = piece.asReadOnlyByteBuffer(); buffer.hasRemaining(); ) {
        file.write(buffer);
      }
    } catch (IOException e) {
      throw directory.failure(e);
    }
  }

  @Override
  public void verify() {
    try {
      var _ = new EtcdSnapshot(file); // opening the snapshot checks its format and its length
      if (!trailer.equals(ByteString.copyFrom(digest.digest()))) {
        throw new MalformedException("its SHA-256 checksum does not match");
      }
    } catch (IOException e) {
      throw directory.failure(e);
    } catch (MalformedException e) {
      throw unusable(e);
    }
  }

  private static MoveException unusable(MalformedException e) {
    return new MoveException(
        "the snapshot is not one of etcd 3.4 to 3.7, or is damaged: " + e.getMessage());
  }

  private Progress progressOf(String work) {
    return (_, done, total) -> directory.log().progress(work, done, total);
  }

  @Override
  public Content read(String work, Consumer<KeyChange> changes) {
    var sink =
        new StoreImport.Sink() {
          @Override
          // the snapshot's leases are ignored, because the running etcd has newer ones
          public void lease(long id, long ttlSeconds) {}

          @Override
          public void change(Version version, Bytes key, Bytes value) {
            changes.accept(new KeyChange(version, key.compact(), value.compact()));
          }
        };
    try {
      var content = new EtcdSnapshot(file).readInto(sink, progressOf(work), Progress.Step.CHECKING);
      return new Content(content.revisions(), content.users());
    } catch (IOException e) {
      throw directory.failure(e);
    } catch (MalformedException e) {
      throw unusable(e);
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw directory.failure(e);
    }
  }
}
