package io.quorate.cli.admin.backup;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import io.quorate.archive.format.Compression;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.config.UsageException;

/// Packs each frame with Zstandard.
final class ZstdCompression implements Compression {
  /// The compression level. It is the fastest of the usual levels, because the command may share
  /// its host with a node.
  private static final int LEVEL = 1;

  /// Loads the native library of Zstandard.
  ///
  /// @throws UsageException if the library cannot be loaded
  ZstdCompression() {
    try {
      Native.load();
    } catch (LinkageError e) {
      throw new UsageException(
          "cannot load the library of Zstandard through %s: name a directory that allows writing and executing, with QUORATE_JAVA_OPTS=-Djava.io.tmpdir=DIR"
              .formatted(System.getProperty("java.io.tmpdir")));
    }
  }

  @Override
  public Bytes pack(Bytes content) {
    var packed = new byte[(int) Zstd.compressBound(content.length())];
    long length =
        Zstd.compressByteArray(
            packed, 0, packed.length, content.array(), content.offset(), content.length(), LEVEL);
    return Bytes.of(packed, 0, (int) length);
  }

  @Override
  public Bytes unpack(Bytes packed, int length) throws MalformedException {
    var content = new byte[length];
    try {
      if (Zstd.decompressByteArray(
              content, 0, length, packed.array(), packed.offset(), packed.length())
          != length) {
        throw new MalformedException("a frame is shorter than its header says");
      }
      return Bytes.of(content);
    } catch (ZstdException e) {
      throw new MalformedException("a frame cannot be unpacked: " + e.getMessage());
    }
  }
}
