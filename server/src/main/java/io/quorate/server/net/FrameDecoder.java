package io.quorate.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.TooLongFrameException;
import io.quorate.base.Bytes;
import io.quorate.node.peers.Network;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a stream into frames of four bytes of length and the content. Each frame is copied from
/// the network buffers once, and everything decoded from it shares that copy.
final class FrameDecoder extends ByteToMessageDecoder {
  private static final int HELLO_BYTES = 16 << 10;

  /// The time without a new byte after which a partly received frame no longer counts as arriving.
  /// It is below the usual election timeout, because an election waits while a frame of the leader
  /// arrives.
  private static final long STALL_NANOS = 700_000_000;

  private int limit = HELLO_BYTES;

  /// The array for the frame that is arriving. Bytes are copied into it as soon as they come, so
  /// that they are not collected in a growing buffer first.
  private byte @Nullable [] frame;

  private int filled;
  private long lastReadAt;

  /// Allows large frames after the hello was accepted.
  void onGreeted() {
    limit = Network.MAX_FRAME_BYTES;
  }

  /// Whether a frame has begun to arrive, and is not complete yet.
  boolean isReceiving() {
    return frame != null && System.nanoTime() - lastReadAt < STALL_NANOS;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (frame == null && in.readableBytes() < Integer.BYTES) {
      return;
    }
    var bytes = frame == null ? new byte[length(in)] : frame;
    int count = Math.min(bytes.length - filled, in.readableBytes());
    in.readBytes(bytes, filled, count);
    filled += count;
    lastReadAt = filled < bytes.length ? System.nanoTime() : 0;
    frame = bytes;
    if (filled == bytes.length) {
      frame = null;
      filled = 0;
      out.add(Bytes.of(bytes));
    }
  }

  private int length(ByteBuf in) {
    int length = in.readInt();
    if (length < 0 || length > limit) {
      in.skipBytes(in.readableBytes());
      throw new TooLongFrameException(
          "a frame of %s bytes exceeds the limit of %s; is this a Quorate node?"
              .formatted(Integer.toUnsignedString(length), limit));
    }
    return length;
  }

  static ByteBuf encode(ByteBufAllocator allocator, Bytes frame) {
    return allocator
        .buffer(4 + frame.length())
        .writeInt(frame.length())
        .writeBytes(frame.array(), frame.offset(), frame.length());
  }
}
