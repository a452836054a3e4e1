package io.quorate.node.peers;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.Outbox;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;

/// Sends messages to other nodes and receives theirs. The messages of all groups to the same node
/// leave in one frame.
///
/// A frame holds a CRC32C of its messages, then the messages. Each has its length, the group, the
/// eras of the sending and the receiving replica, the layer, and the content. The last message says
/// how far the sender's journal is durable. The checksum is needed because some networks corrupt
/// data that TCP delivers.
public final class PeerTransport implements Network.Listener {
  /// The layer of the messages between the replicas of a group.
  public static final int REPLICA_LAYER = 1;

  /// The layer of the messages between nodes about a group.
  public static final int GROUP_LAYER = 2;

  /// The layer of the messages between nodes about themselves. They travel in
  /// [PeerDiskIds#NODE_GROUP].
  static final int NODE_LAYER = 3;

  /// The layer of the segments of calls between nodes. They travel in [PeerDiskIds#NODE_GROUP].
  public static final int CALL_LAYER = 4;

  /// The size at which a frame is sent at once, even in the middle of a turn of the node loop. The
  /// receiver handles only whole frames. So if one frame held all the data that may be in flight, a
  /// link with little bandwidth would be idle until that frame is acknowledged.
  static final int FULL_FRAME_BYTES = 256 << 10;

  private static final int HEADER_BYTES = 4;

  /// Takes the messages of other nodes.
  public interface Listener {
    /// Handles one message from another node.
    ///
    /// @throws MalformedException if the content is not a message; it is dropped
    void onMessage(int group, int layer, ReplicaId from, ReplicaId to, WireReader content)
        throws MalformedException;

    /// Called when another node has opened a link and was welcomed.
    void onLinkFrom(long node);

    void onSuspicion(long node, Suspicion suspicion);

    default void onSent(long node, int frameBytes) {}

    default void onReceived(long node, int frameBytes) {}
  }

  private final LongSupplier self;
  private final Network network;
  private final PeerDiskIds peerDiskIds;
  private final Handshake handshake;
  private final Listener listener;
  private final Consumer<String> log;
  private final Map<Long, WireWriter> frames = new TreeMap<>();

  private long damagedFrames;
  private int messageStart;
  private long receiver;

  public PeerTransport(
      LongSupplier self,
      Network network,
      PeerDiskIds peerDiskIds,
      Handshake handshake,
      Listener listener,
      Consumer<String> log) {
    this.self = self;
    this.network = network;
    this.peerDiskIds = peerDiskIds;
    this.handshake = handshake;
    this.listener = listener;
    this.log = log;
  }

  public long damagedFrames() {
    return damagedFrames;
  }

  // The methods below collect outgoing messages into frames and send them.

  /// Begins a message. The caller writes its content to the returned writer, then calls [#end()].
  public WireWriter begin(int group, int layer, ReplicaId from, ReplicaId to) {
    receiver = to.node();
    var frame = frames.computeIfAbsent(receiver, node -> new WireWriter(1 << 12));
    if (frame.length() == 0) {
      frame.u32(0);
    }
    beginMessage(frame, group, layer, from.era(), to.era());
    return frame;
  }

  private void beginMessage(WireWriter frame, int group, int layer, long fromEra, long toEra) {
    messageStart = frame.length();
    frame.u32(0);
    frame.varint(group);
    frame.varint(fromEra);
    frame.varint(toEra);
    frame.u8(layer);
  }

  private void endMessage(WireWriter frame) {
    frame.u32At(messageStart, frame.length() - messageStart - 4);
  }

  public void end() {
    var frame = frames.get(receiver);
    if (frame == null) {
      throw new IllegalStateException("no message was begun");
    }
    endMessage(frame);
    if (frame.length() >= FULL_FRAME_BYTES) {
      send(receiver, frame);
    }
  }

  public Outbox outboxOf(int group, ReplicaId from) {
    return new Outbox() {
      @Override
      public WireWriter begin(ReplicaId to) {
        return PeerTransport.this.begin(group, REPLICA_LAYER, from, to);
      }

      @Override
      public void end() {
        PeerTransport.this.end();
      }
    };
  }

  /// Sends all buffered messages, in one frame for each node.
  public void flush() {
    frames.forEach((node, frame) -> {
      if (frame.length() > 0) {
        send(node, frame);
      }
    });
  }

  private void send(long node, WireWriter frame) {
    if (handshake.isOutgrown(node)) {
      // The cluster's feature level has risen above what the receiving node supports, since that
      // node was welcomed. Its link is therefore dropped, and its next hello will be refused.
      frame.clear();
      network.drop(node);
      return;
    }
    beginMessage(frame, PeerDiskIds.NODE_GROUP, NODE_LAYER, 0, 0);
    frame.varint(peerDiskIds.durable());
    endMessage(frame);
    frame.u32At(0, checksum(frame.array(), HEADER_BYTES, frame.length() - HEADER_BYTES));
    network.send(node, Bytes.of(frame.array(), 0, frame.length()));
    listener.onSent(node, frame.length());
    frame.clear();
  }

  private static int checksum(byte[] bytes, int offset, int count) {
    var crc = new CRC32C();
    crc.update(bytes, offset, count);
    return (int) crc.getValue();
  }

  // The methods below check incoming frames and deliver their messages.

  @Override
  public void onFrame(long from, Bytes frame) {
    listener.onReceived(from, frame.length());
    try {
      var in = new WireReader(frame);
      int expected = in.u32();
      int actual =
          checksum(frame.array(), frame.offset() + HEADER_BYTES, frame.length() - HEADER_BYTES);
      if (expected != actual) {
        throw new MalformedException("wrong checksum");
      }
      while (in.remaining() > 0) {
        // Each message is detached from its frame. Memory limits count a message by its own size,
        // so it must not keep the whole frame in memory.
        message(from, new WireReader(in.raw(in.u32()).detach()));
      }
    } catch (MalformedException e) {
      damagedFrames++;
      log.accept(
          "dropped the link from node %x because of an invalid frame of %s bytes: %s"
              .formatted(from, frame.length(), e.getMessage()));
      network.drop(from);
    }
  }

  private void message(long from, WireReader in) throws MalformedException {
    int group = (int) in.count();
    var sender = new ReplicaId(from, in.count());
    var receiver = new ReplicaId(self.getAsLong(), in.count());
    int layer = in.u8();
    if (group == PeerDiskIds.NODE_GROUP && layer == NODE_LAYER) {
      peerDiskIds.onPeerDurable(from, in.count());
    } else {
      listener.onMessage(group, layer, sender, receiver, in);
    }
  }

  // The methods below handle the opening and the loss of links.

  @Override
  public Bytes hello(long to) {
    return handshake.hello(to);
  }

  @Override
  public void onHello(Bytes hello, Network.Greeting greeting) {
    handshake.onHello(
        hello,
        new Network.Greeting() {
          @Override
          public void accept(long from, Bytes answer) {
            greeting.accept(from, answer);
            listener.onLinkFrom(from);
          }

          @Override
          public void refuse(Bytes answer) {
            greeting.refuse(answer);
          }
        });
  }

  @Override
  public boolean onAnswer(long from, Bytes answer) {
    boolean welcome = handshake.onAnswer(from, answer);
    listener.onSuspicion(from, welcome ? Suspicion.WITHDRAWN : Suspicion.BROKEN);
    return welcome;
  }

  @Override
  public void onLinkBroken(long node) {
    listener.onSuspicion(node, Suspicion.BROKEN);
  }

  @Override
  public void onLinkRefused(long node) {
    listener.onSuspicion(node, Suspicion.REFUSED);
  }
}
