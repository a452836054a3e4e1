package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// The first frame of a connection.
///
/// @param session the id of the session to resume; 0 to open a new one
/// @param knowsReadOnly whether the request ends with the flag for read-only mode. Only then does
///   the reply have that flag
public record ConnectRequest(
    long lastZxid, int timeoutMillis, long session, Bytes password, boolean knowsReadOnly) {
  public static final int PASSWORD_BYTES = 16;

  public static ConnectRequest decode(Bytes frame) throws MalformedException {
    var in = new WireReader(frame);
    in.u32(); // skips the protocol version, which ZooKeeper ignores too
    return new ConnectRequest(in.u64(), in.u32(), in.u64(), Jute.string(in), in.remaining() > 0);
  }

  /// Writes the request, as a client does.
  public void write(WireWriter out) {
    int frame = Frames.begin(out);
    out.u32(0);
    out.u64(lastZxid);
    out.u32(timeoutMillis);
    out.u64(session);
    Jute.write(password, out);
    if (knowsReadOnly) {
      out.bool(false);
    }
    Frames.end(out, frame);
  }

  public void accept(int grantedMillis, long id, Bytes itsPassword, WireWriter out) {
    int frame = Frames.begin(out);
    out.u32(0);
    out.u32(grantedMillis);
    out.u64(id);
    Jute.write(itsPassword, out);
    if (knowsReadOnly) {
      out.bool(false);
    }
    Frames.end(out, frame);
  }

  /// Tells the client that its session has expired. A wrong password gets the same reply.
  public void refuse(WireWriter out) {
    accept(0, 0, Bytes.of(new byte[PASSWORD_BYTES]), out);
  }
}
