package io.quorate.server.rpc;

import io.grpc.Decompressor;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// A gzip decompressor that reads gzip's header only together with the message. grpc-java's
/// decompressor reads the header earlier, at a point where a damaged header ends the call with
/// UNKNOWN.
final class LazyGzip implements Decompressor {
  @Override
  public String getMessageEncoding() {
    return "gzip";
  }

  @Override
  public InputStream decompress(InputStream compressed) {
    return new InputStream() {
      private @Nullable InputStream opened;

      private InputStream open() throws IOException {
        if (opened == null) {
          opened = new GZIPInputStream(compressed);
        }
        return opened;
      }

      @Override
      public int read() throws IOException {
        return open().read();
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        return open().read(into, offset, length);
      }

      @Override
      public void close() throws IOException {
        (opened == null ? compressed : opened).close();
      }
    };
  }
}
