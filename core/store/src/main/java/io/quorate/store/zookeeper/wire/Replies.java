package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encodes replies and events as frames.
public final class Replies {
  /// The xids of events, and of the replies to pings. Both may overtake other replies.
  public static final int EVENT_XID = -1;

  public static final int PING_XID = -2;

  /// The state of the session that each event names.
  private static final int CONNECTED = 3;

  private Replies() {}

  /// Writes the header of a reply. Its body follows.
  ///
  /// @return the position for [Frames#end]
  public static int begin(int xid, long zxid, ErrorCode error, WireWriter out) {
    int frame = Frames.begin(out);
    out.u32(xid);
    out.u64(zxid);
    out.u32(error.number());
    return frame;
  }

  /// Writes a reply without a body.
  public static void empty(int xid, long zxid, ErrorCode error, WireWriter out) {
    Frames.end(out, begin(xid, zxid, error, out));
  }

  public static void success(int xid, long zxid, Consumer<WireWriter> body, WireWriter out) {
    int frame = begin(xid, zxid, ErrorCode.OK, out);
    body.accept(out);
    Frames.end(out, frame);
  }

  /// Writes the reply to a step of SASL. Clients read its token even after an error.
  public static void sasl(int xid, ErrorCode error, @Nullable Bytes token, WireWriter out) {
    int frame = begin(xid, 0, error, out);
    Jute.write(token, out);
    Frames.end(out, frame);
  }

  public static void ping(long zxid, WireWriter out) {
    empty(PING_XID, zxid, ErrorCode.OK, out);
  }

  public static void event(long zxid, EventType type, Bytes path, WireWriter out) {
    int frame = begin(EVENT_XID, zxid, ErrorCode.OK, out);
    out.u32(type.number());
    out.u32(CONNECTED);
    Jute.write(path, out);
    Frames.end(out, frame);
  }

  /// Begins the result of a part of a multi. Its body follows.
  public static void beginPart(int opCode, WireWriter out) {
    partHeader(opCode, false, 0, out);
  }

  public static void failedPart(ErrorCode error, WireWriter out) {
    partHeader(OpCode.ERROR, false, error.number(), out);
    out.u32(error.number());
  }

  public static void endParts(WireWriter out) {
    partHeader(OpCode.ERROR, true, -1, out);
  }

  private static void partHeader(int opCode, boolean isEnd, int error, WireWriter out) {
    out.u32(opCode);
    out.bool(isEnd);
    out.u32(error);
  }
}
