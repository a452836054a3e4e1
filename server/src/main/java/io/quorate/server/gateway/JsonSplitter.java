package io.quorate.server.gateway;

import io.netty.buffer.ByteBuf;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Cuts a body into its top-level JSON objects, as its bytes arrive. It only counts braces outside
/// strings; [JsonParser] checks the rest.
final class JsonSplitter {
  private static final byte[] NONE = {};

  private byte[] buffer = NONE;
  private int start;
  private int scanned;
  private int end;

  private int depth;
  private boolean isInString;
  private boolean isEscaped;

  void add(ByteBuf content) {
    int more = content.readableBytes();
    if (more > buffer.length - end) {
      int kept = length();
      buffer = Arrays.copyOfRange(buffer, start, start + Math.max(kept + more, 2 * kept));
      scanned -= start;
      start = 0;
      end = kept;
    }
    content.getBytes(content.readerIndex(), buffer, end, more);
    end += more;
  }

  /// The number of bytes that [#next] has not returned yet.
  int length() {
    return end - start;
  }

  /// Returns the size of the splitter's buffer in bytes, which is the memory that it uses.
  int capacity() {
    return buffer.length;
  }

  /// Returns the next complete JSON object of the body.
  ///
  /// @return null if no further object is complete
  /// @throws MalformedException if something other than an object follows
  @Nullable Bytes next() throws MalformedException {
    Bytes object = null;
    while (object == null && scanned < end) {
      byte each = buffer[scanned++];
      if (isInString) {
        isInString = isEscaped || each != '"';
        isEscaped = !isEscaped && each == '\\';
      } else if (each == '{') {
        depth++;
      } else if (depth == 0) {
        if (each != ' ' && each != '\n' && each != '\r' && each != '\t') {
          throw new MalformedException(
              "a request must be a JSON object, in UTF-8 without a byte order mark");
        }
        start = scanned;
      } else if (each == '"') {
        isInString = true;
      } else if (each == '}' && --depth == 0) {
        object = Bytes.of(Arrays.copyOfRange(buffer, start, scanned));
        start = scanned;
      }
    }
    if (start == end) {
      clear();
    }
    return object;
  }

  /// Drops the remaining bytes.
  void clear() {
    buffer = NONE;
    start = 0;
    scanned = 0;
    end = 0;
  }
}
