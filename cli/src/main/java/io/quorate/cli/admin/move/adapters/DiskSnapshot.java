package io.quorate.cli.admin.move.adapters;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Scratch;
import io.quorate.server.restore.EtcdSnapshot;
import io.quorate.server.restore.Progress;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Version;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.function.Consumer;

/// A snapshot of etcd in a file.
record DiskSnapshot(SpoolDirectory directory, FileChannel file) implements Scratch.Snapshot {
  @Override
  public void append(ByteString piece) {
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
      var snapshot = new EtcdSnapshot(file);
      if (!snapshot.hash(progressOf("checking")).equals(snapshot.checksum())) {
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
          public void lease(long id, long ttlSeconds) {} // the running etcd has newer ones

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
