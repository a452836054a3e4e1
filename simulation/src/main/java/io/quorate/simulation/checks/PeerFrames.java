package io.quorate.simulation.checks;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;

/// Decodes the frames between nodes independently of the node's own code, for the checks.
public final class PeerFrames {
  private static final int REPLICA_LAYER = 1;
  private static final int PROTOCOL_MESSAGE = 1;
  private static final int GROUP_LAYER = 2;
  private static final int BARRIER_REQUEST = 3;
  private static final int CALL_LAYER = 4;

  /// Receives the messages in a frame, decoded as far as the checks need them.
  public interface Visitor {
    /// Receives a message of a consensus protocol.
    ///
    /// @param era the number of the era whose protocol machine sent the message
    void onProtocolMessage(int group, long era, ReplicaId to, Bytes message)
        throws MalformedException;

    void onBarrierRequest(int group, long number);

    /// Called for each segment of a call between the nodes.
    default void onCallSegment() {}

    /// Called for each message of a group that is neither a protocol message nor a request for a
    /// read index.
    ///
    /// @param isOfReplica whether it is a `ReplicaMessage`; otherwise a `GroupMessage`
    /// @param kind the first byte of its encoding
    default void onOther(int group, boolean isOfReplica, int kind) {}
  }

  private PeerFrames() {}

  /// Passes the groups' messages in a frame to the visitor, and tells it of each segment of a
  /// forwarded call. Other messages that belong to no group are skipped.
  ///
  /// @param to the id of the receiving node
  public static void forEach(long to, Bytes frame, Visitor visitor) {
    try {
      var in = new WireReader(frame.from(4));
      while (in.remaining() > 0) {
        visit(to, new WireReader(in.raw(in.u32())), visitor);
      }
    } catch (MalformedException e) {
      throw new ViolationException("wire", "unreadable frame: " + e.getMessage());
    }
  }

  private static void visit(long to, WireReader message, Visitor visitor)
      throws MalformedException {
    int group = (int) message.count();
    message.count();
    var receiver = new ReplicaId(to, message.count());
    int layer = message.u8();
    if (layer == CALL_LAYER) {
      visitor.onCallSegment();
    }
    if (group < Node.DEFAULT_GROUP) {
      return;
    }
    int kind = message.u8();
    if (layer == REPLICA_LAYER && kind == PROTOCOL_MESSAGE) {
      visitor.onProtocolMessage(group, message.count(), receiver, message.raw(message.remaining()));
    } else if (layer == GROUP_LAYER && kind == BARRIER_REQUEST) {
      visitor.onBarrierRequest(group, message.count());
    } else {
      visitor.onOther(group, layer == REPLICA_LAYER, kind);
    }
  }
}
