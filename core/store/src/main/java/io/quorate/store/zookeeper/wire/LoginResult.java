package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.List;

/// What the node that holds a client's socket has found out about that client, from its certificate
/// or in a step of SASL. The result travels as a message of its own in the connection's stream, in
/// place of the request that it answers.
///
/// A client cannot forge such a message, because it begins like a frame with a negative length, and
/// the listeners of all versions refuse such frames.
///
/// @param identities the identities that the connection gains
/// @param reply the frames for the client; may be empty
/// @param ends whether the connection, and perhaps its session, ends after the reply
public record LoginResult(List<Identity> identities, Bytes reply, End ends) {
  private static final int MARK = -1;

  public enum End {
    NOTHING,
    CONNECTION,
    /// The connection ends, and so does its session if this connection has opened it.
    NEW_SESSION
  }

  /// Whether a message in the connection's stream is a login result. All other messages consist of
  /// frames.
  public static boolean isOne(Bytes message) {
    return !message.isEmpty() && message.at(0) == MARK;
  }

  public Bytes encode() {
    var out = new WireWriter();
    out.u32(MARK);
    out.list(identities, Identity.CODEC::write);
    out.bytes(reply);
    out.bool(ends != End.NOTHING);
    out.bool(ends == End.NEW_SESSION);
    return out.toBytes();
  }

  public static LoginResult decode(Bytes message) throws MalformedException {
    var in = new WireReader(message);
    in.u32();
    var identities = in.list(1, Identity.CODEC::read);
    var reply = in.bytes();
    var ends = in.bool() ? End.CONNECTION : End.NOTHING;
    return new LoginResult(identities, reply, in.bool() ? End.NEW_SESSION : ends);
  }
}
