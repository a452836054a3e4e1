package io.quorate.server.http;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// The content coding `gzip` for pages (RFC 9110, section 12.5.3).
final class Gzip {
  /// A smaller body fits into one packet anyway.
  static final int MIN_BYTES = 1_400;

  /// The coding in a list, unless it has the weight 0.
  private static final Pattern ACCEPTED =
      Pattern.compile("(^|,)\\s*gzip\\s*($|,|;\\s*q=(1|0\\.0*[1-9]))", Pattern.CASE_INSENSITIVE);

  private Gzip() {}

  static boolean isAccepted(HttpHeaders request) {
    return request.getAll(HttpHeaderNames.ACCEPT_ENCODING).stream()
        .anyMatch(ACCEPTED.asPredicate());
  }

  /// Compresses at the fastest level, because it runs on the node loop.
  static ByteString compress(ByteString body) {
    var compressed = ByteString.newOutput();
    try (var out =
        new GZIPOutputStream(compressed, 8 << 10) {
          {
            def.setLevel(Deflater.BEST_SPEED);
          }
        }) {
      body.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteString();
  }
}
