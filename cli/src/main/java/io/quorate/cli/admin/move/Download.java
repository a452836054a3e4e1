package io.quorate.cli.admin.move;

import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.SnapshotRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.restore.EtcdSnapshot;
import io.quorate.server.restore.Progress;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Version;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;

/// A verified snapshot of etcd, in a file without a name.
final class Download implements AutoCloseable {
  private final Path directory;
  private final Notes notes;
  private final FileChannel file;

  private Download(Path directory, Notes notes) throws IOException {
    this.directory = directory;
    this.notes = notes;
    this.file = Spool.newFile(directory);
  }

  /// The snapshot has all that etcd has written before this call.
  static Download of(Etcd etcd, Path directory, Notes notes) {
    try {
      var download = new Download(directory, notes);
      try {
        return etcd.members().atOne(member -> download.fill(etcd, member));
      } catch (MoveException e) {
        download.close();
        throw e;
      }
    } catch (IOException e) {
      throw Spool.failure(directory, e);
    }
  }

  private Download fill(Etcd etcd, Connection member) {
    var _ = etcd.revisionAt(member);
    try {
      file.truncate(0);
      var pieces =
          ClientCalls.blockingServerStreamingCall(
              member.forCalls(),
              MaintenanceGrpc.getSnapshotMethod(),
              CallOptions.DEFAULT,
              SnapshotRequest.getDefaultInstance());
      while (pieces.hasNext()) {
        var piece = pieces.next();
        var buffer = piece.getBlob().asReadOnlyByteBuffer();
        while (buffer.hasRemaining()) {
          file.write(buffer);
        }
        notes.progress("downloading", file.position(), file.position() + piece.getRemainingBytes());
      }
      var snapshot = new EtcdSnapshot(file);
      if (!snapshot.hash(this::onProgress).equals(snapshot.checksum())) {
        throw new MalformedException("its SHA-256 checksum does not match");
      }
      return this;
    } catch (StatusRuntimeException e) {
      throw member.failure(e);
    } catch (IOException e) {
      throw Spool.failure(directory, e);
    } catch (MalformedException e) {
      throw unusable(e);
    }
  }

  private static MoveException unusable(MalformedException e) {
    return new MoveException(
        "the snapshot is not one of etcd 3.4 to 3.7, or is damaged: " + e.getMessage());
  }

  private void onProgress(Progress.Step step, long done, long total) {
    notes.progress(step == Progress.Step.RESTORING ? "copying" : "checking", done, total);
  }

  /// Passes on all changes, in the order of their revisions.
  EtcdSnapshot.Content read(Progress.Step step, Consumer<KeyChange> changes) {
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
      return new EtcdSnapshot(file).readInto(sink, this::onProgress, step);
    } catch (IOException e) {
      throw Spool.failure(directory, e);
    } catch (MalformedException e) {
      throw unusable(e);
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw Spool.failure(directory, e);
    }
  }
}
