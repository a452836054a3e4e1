package io.quorate.cli.admin.snapshots;

import io.quorate.cli.output.Output;
import io.quorate.client.SnapshotSink;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Writes a snapshot to a [PartFile] as the node sends it.
public final class SnapshotDownload implements SnapshotSink, Closeable {
  private final PartFile part;

  /// Prepares the download to `file`.
  ///
  /// @param output shows the progress
  public SnapshotDownload(Path file, Output output) {
    this.part = new PartFile(file, output);
  }

  @Override
  public void take(byte[] piece, long remaining) throws IOException {
    var bytes = ByteBuffer.wrap(piece);
    try {
      while (bytes.hasRemaining()) {
        part.channel().write(bytes);
      }
    } catch (IOException e) {
      throw part.explain(e);
    }
    part.progress("", part.channel().position(), remaining);
  }

  /// Makes the downloaded snapshot durable, and gives the file its final name. See
  /// [PartFile#complete].
  public Path complete() throws IOException {
    return part.complete();
  }

  @Override
  public void close() throws IOException {
    part.close();
  }
}
