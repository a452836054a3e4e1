package io.quorate.server.net;

import io.netty.channel.Channel;
import io.quorate.base.Bytes;
import io.quorate.server.config.Endpoint;
import java.util.Optional;

/// Adds TLS to the links between nodes, and checks who opens them. Called on the loop.
public interface LinkGuard {
  /// Prepares a listener before it is bound.
  void onListen(Channel listener);

  /// Prepares a link to another node before it connects.
  void onDial(Channel link, Endpoint to);

  /// Whether this node accepts links from other nodes only with TLS.
  default boolean acceptsOnlyTls() {
    return false;
  }

  /// Checks the sender of a hello. Returns the answer that refuses it, or empty if the hello may be
  /// passed to the node.
  Optional<Bytes> refusal(Channel link, Bytes hello);
}
