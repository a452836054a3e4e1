package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Packet;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/// The bytes that a client has sent, until they are taken as whole frames.
final class FrameBuffer {
  /// The limit for the first frame, so that a stranger cannot make the node hold much memory. A
  /// connect request has only 45 bytes.
  static final int MAX_FIRST_FRAME_BYTES = 1 << 10;

  private static final byte[] NONE = new byte[0];

  private final int maxFrameBytes;
  private final String flag;
  private byte[] array = NONE;
  private int length;

  /// The offset in the buffer at which the last complete frame ends.
  private int whole;

  private boolean hasHadFrame;
  private boolean endsSession;

  /// Creates an empty buffer that accepts frames up to the given size.
  ///
  /// @param flag the name of the command-line flag that sets the size limit
  FrameBuffer(int maxFrameBytes, String flag) {
    this.flag = flag;
    this.maxFrameBytes = maxFrameBytes;
  }

  /// Adds received bytes. The buffer grows with the bytes that have arrived, not with the length
  /// that a frame states.
  void add(ByteBuf data) {
    int added = data.readableBytes();
    if (length + added > array.length) {
      array = Arrays.copyOf(array, Math.max(length + added, Math.min(2 * length, maxFrameBytes)));
    }
    data.readBytes(array, length, added);
    length += added;
  }

  int capacity() {
    return array.length;
  }

  /// The length of the frame that is still arriving; 0 if it is not known yet. Call [#hasFrames]
  /// first.
  int announcedBytes() {
    return length - whole < Integer.BYTES ? 0 : ByteBuffer.wrap(array).getInt(whole);
  }

  /// The four-letter command with which the connection begins, if there is one.
  Optional<String> word() {
    return hasHadFrame || length < Integer.BYTES
        ? Optional.empty()
        : Optional.of(new String(array, 0, Integer.BYTES, US_ASCII))
            .filter(text -> text.matches("[a-z]{4}"));
  }

  /// Returns whether the buffer holds at least one complete frame.
  ///
  /// @throws MalformedException if a frame states a length beyond the limit
  boolean hasFrames() throws MalformedException {
    var bytes = ByteBuffer.wrap(array);
    while (length - whole >= Integer.BYTES) {
      int stated = bytes.getInt(whole);
      if (stated < 0 || (!hasHadFrame && stated > MAX_FIRST_FRAME_BYTES)) {
        throw new MalformedException("it does not speak ZooKeeper's protocol");
      } else if (stated > maxFrameBytes) {
        throw new MalformedException(
            "a request has %s bytes, and --%s is %s".formatted(stated, flag, maxFrameBytes));
      } else if (stated > length - whole - Integer.BYTES) {
        break;
      }
      var frame = Bytes.of(array, whole + Integer.BYTES, stated);
      endsSession |= hasHadFrame && Packet.hasOpCode(frame, OpCode.CLOSE_SESSION);
      whole += Integer.BYTES + stated;
      hasHadFrame = true;
    }
    return whole > 0;
  }

  /// Whether [#hasFrames] has ever found a request to end the session.
  boolean endsSession() {
    return endsSession;
  }

  /// Takes the whole frames that [#hasFrames] has found.
  Bytes take() {
    var frames = Bytes.of(array, 0, whole);
    array = whole == length ? NONE : Arrays.copyOfRange(array, whole, length);
    length -= whole;
    whole = 0;
    return frames;
  }

  void clear() {
    array = NONE;
    length = 0;
    whole = 0;
  }
}
