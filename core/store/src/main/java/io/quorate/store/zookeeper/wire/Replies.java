package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encodes replies and events as frames.
public final class Replies {
  /// The xids of events, and of the replies to pings. Both may overtake other replies.
  public static final int EVENT_XID = -1;

  public static final int PING_XID = -2;

  /// The session state that every watch event carries: ZooKeeper's number for "connected".
  private static final int CONNECTED = 3;

  /// The size of the header of a reply, without the length of its frame.
  private static final int HEADER_BYTES = 16;

  /// The size of the header of a part of a multi.
  private static final int PART_BYTES = 9;

  /// The result of a request.
  ///
  /// @param error for a multi that has failed, the error of the part that caused the failure
  /// @param end the position in the frames at which the reply ends
  public record Header(long zxid, ErrorCode error, int end) {}

  private Replies() {}

  /// Reads the results of requests from the frames that this node has encoded, and skips events.
  public static List<Header> headers(List<Packet> requests, Bytes frames) {
    var headers = new ArrayList<Header>(requests.size());
    var in = frames.asByteBuffer();
    int start = in.position();

    while (headers.size() < requests.size()) {
      var request = requests.get(headers.size());
      int length = in.getInt();
      int end = in.position() + length;

      if (in.getInt() == request.xid()) {
        long zxid = in.getLong();
        int error = in.getInt();
        boolean hasParts = request.operation() instanceof Operation.Multi && length > HEADER_BYTES;
        headers.add(
            new Header(zxid, ErrorCode.of(hasParts ? errorOfParts(in, end) : error), end - start));
      }
      in.position(end);
    }
    return headers;
  }

  /// Finds the error of a failed multi. Each part of such a multi carries an error code, and the
  /// parts before the one that failed carry `OK`.
  private static int errorOfParts(ByteBuffer in, int end) {
    int error = 0;

    for (int at = in.position();
        error == 0 && at + PART_BYTES < end && in.getInt(at) == OpCode.ERROR;
        at += PART_BYTES + Integer.BYTES) {
      error = in.getInt(at + PART_BYTES);
    }
    return error;
  }

  /// Writes the header of a reply. The caller writes the body next.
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

  /// Writes the reply to a step of SASL. The reply always has a token, because clients read it even
  /// after an error.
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

  /// Writes the header of the result of one part of a multi. The caller writes the body next.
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
