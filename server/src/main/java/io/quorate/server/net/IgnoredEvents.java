package io.quorate.server.net;

import io.quorate.base.Bytes;
import io.quorate.node.peers.Network;

/// The listener before the network starts and after it has closed: ignores all events.
final class IgnoredEvents implements Network.Listener {
  static final Network.Listener LISTENER = new IgnoredEvents();

  @Override
  public Bytes hello(long to) {
    return Bytes.EMPTY;
  }

  @Override
  public void onHello(Bytes hello, Network.Greeting greeting) {}

  @Override
  public boolean onAnswer(long from, Bytes answer) {
    return false;
  }

  @Override
  public void onFrame(long from, Bytes frame) {}

  @Override
  public void onLinkBroken(long node) {}

  @Override
  public void onLinkRefused(long node) {}

  @Override
  public void onEvent(Runnable event) {}
}
