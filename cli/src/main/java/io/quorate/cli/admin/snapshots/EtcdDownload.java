package io.quorate.cli.admin.snapshots;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.client.SnapshotSink;
import io.quorate.server.restore.EtcdExport;
import io.quorate.store.state.snapshot.StoreImport;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Writes a snapshot to a [PartFile] in etcd's format.
final class EtcdDownload implements SnapshotSink {
  private final PartFile part;
  private final EtcdExport export;
  private long received;

  EtcdDownload(PartFile part) {
    this.part = part;
    this.export = new EtcdExport(part.channel());
  }

  @Override
  public void take(byte[] piece, long remaining) throws IOException {
    try {
      export.add(Bytes.of(piece));
    } catch (IOException e) {
      throw part.explain(e);
    } catch (MalformedException e) {
      throw unusable(e);
    }
    received += piece.length;
    part.progress("", received, remaining);
  }

  /// Completes the file in etcd's format, after the client has verified the snapshot.
  EtcdExport.Result finish(StoreImport.@Nullable Users ofGroup) throws IOException {
    try {
      return export.finish(
          ofGroup, (_, done, total) -> part.progress(", hashing", done, total - done));
    } catch (IOException e) {
      throw part.explain(e);
    } catch (MalformedException e) {
      throw unusable(e);
    }
  }

  static IOException unusable(MalformedException e) {
    return new IOException("cannot convert the snapshot: " + e.getMessage(), e);
  }
}
