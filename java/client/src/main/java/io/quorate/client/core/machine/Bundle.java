package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The commands that a copy of a machine sends at once. Each bundle is stored as one version of the
/// key that holds the log.
///
/// @param writer identifies the copy
/// @param number counts the bundles of that copy
/// @param millis the writer's wall clock
/// @param version this bundle raises the machine to at least this version; 0 if it raises nothing
record Bundle(long writer, long number, long millis, int version, List<byte[]> commands) {
  private static final byte FORMAT = 1;
  private static final int HEADER_BYTES = 1 + 3 * Long.BYTES + Integer.BYTES;

  static int sizeOf(byte[] command) {
    return Integer.BYTES + command.length;
  }

  ByteString encode() {
    var out = ByteBuffer.allocate(HEADER_BYTES + commands.stream().mapToInt(Bundle::sizeOf).sum());
    out.put(FORMAT).putLong(writer).putLong(number).putLong(millis).putInt(version);
    commands.forEach(command -> out.putInt(command.length).put(command));
    return ByteString.copyFrom(out.array());
  }

  /// Decodes a bundle, or returns nothing if the value is not a bundle of this format.
  static Optional<Bundle> decode(ByteString value) {
    var in = value.asReadOnlyByteBuffer();
    if (in.remaining() < HEADER_BYTES || in.get() != FORMAT) {
      return Optional.empty();
    }
    var bundle =
        new Bundle(in.getLong(), in.getLong(), in.getLong(), in.getInt(), new ArrayList<>());
    while (in.hasRemaining()) {
      int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (length < 0 || length > in.remaining()) {
        return Optional.empty();
      }
      var command = new byte[length];
      in.get(command);
      bundle.commands.add(command);
    }
    return Optional.of(bundle);
  }
}
