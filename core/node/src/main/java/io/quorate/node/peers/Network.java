package io.quorate.node.peers;

import io.quorate.base.Bytes;
import java.util.List;
import java.util.function.Consumer;

/// Port that carries frames between nodes. A frame arrives whole or not at all. Frames may be lost,
/// repeated, reordered or damaged.
///
/// Each node opens a link to every other node and sends on that link only. The other node just
/// answers the hello on it. So each end notices at once when the other one is gone.
public interface Network {
  /// The maximum size of a frame.
  int MAX_FRAME_BYTES = 64 << 20;

  /// The maximum size of a command. A frame has to hold the command together with its batch, the
  /// entries before it, and messages that were already waiting. A larger command could be journaled
  /// on this node but never sent.
  int MAX_COMMAND_BYTES = 32 << 20;

  /// Keeps a link to a node open from now on, or changes the addresses at which it is tried.
  ///
  /// @param urls the node's peer URLs, which are tried in turn
  void connect(long node, List<String> urls);

  /// Closes the links to and from a node, and no longer tries to open one.
  void disconnect(long node);

  /// Sends one request in place of a hello to whichever node listens at a URL. That node answers
  /// with [Greeting#refuse].
  ///
  /// @param then takes the answer in the node's loop, if one comes
  void ask(String url, Bytes request, Consumer<Bytes> then);

  /// Sends a frame to a node. The frame is lost if there is no link, or if too much waits on it.
  void send(long node, Bytes frame);

  /// The recent round trip to a node while the links are idle; 0 if the link is down, or has not
  /// been measured yet.
  long roundTripNanos(long node);

  /// Returns how much longer than the idle round trip the recent pings to a node have taken. See
  /// [io.quorate.node.distance.LinkLag].
  long lagNanos(long node);

  /// Whether [#unacknowledgedNanos] works on this machine.
  boolean seesAcknowledgements();

  /// Returns for how long the host of a node has acknowledged no TCP data, while sent data await an
  /// acknowledgement. Returns 0 if no data await one.
  long unacknowledgedNanos(long node);

  /// Whether a frame of a node has begun to arrive, and is not complete yet.
  boolean isReceivingFrom(long node);

  /// Closes the link from a node that sent an invalid frame. The node may open another.
  void drop(long node);

  /// Receives the network's events. Its methods run on the node loop.
  interface Listener {
    /// The hello for a new link to a node.
    Bytes hello(long to);

    /// Called when another node has opened a link and sent its hello. The greeting may be answered
    /// later.
    void onHello(Bytes hello, Greeting greeting);

    /// Called when a node has answered the hello that this node sent.
    ///
    /// @return whether the link may be used
    boolean onAnswer(long from, Bytes answer);

    /// Called when a frame arrives on a link whose greeting was accepted.
    void onFrame(long from, Bytes frame);

    /// Called when the link to or from a node has broken.
    void onLinkBroken(long node);

    /// Called when a node's address refuses connections.
    void onLinkRefused(long node);

    /// Runs the callback of [Network#ask] as an event of the node.
    default void onEvent(Runnable event) {
      event.run();
    }
  }

  /// A new link from another node, which waits for an answer.
  interface Greeting {
    /// Sends the answer to the hello, and accepts frames from the connecting node from now on.
    void accept(long from, Bytes answer);

    /// Sends the answer to the hello, and closes the link.
    void refuse(Bytes answer);
  }
}
