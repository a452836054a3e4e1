package io.quorate.server;

import io.quorate.base.Bytes;
import io.quorate.node.peers.Network;

/// Passes network events to the node on its loop. An exception there ends the node: closing the
/// link and continuing would hide a broken state.
final class LoopListener implements Network.Listener {
  private final NodeLoop loop;
  private final Network.Listener node;

  LoopListener(NodeLoop loop, Network.Listener node) {
    this.loop = loop;
    this.node = node;
  }

  @Override
  public Bytes hello(long to) {
    return loop.take(() -> node.hello(to), Bytes.EMPTY);
  }

  @Override
  public void onHello(Bytes hello, Network.Greeting greeting) {
    loop.take(() -> node.onHello(hello, greeting));
  }

  @Override
  public boolean onAnswer(long from, Bytes answer) {
    return loop.take(() -> node.onAnswer(from, answer), false);
  }

  @Override
  public void onFrame(long from, Bytes frame) {
    loop.take(() -> node.onFrame(from, frame));
  }

  @Override
  public void onLinkBroken(long other) {
    loop.take(() -> node.onLinkBroken(other));
  }

  @Override
  public void onLinkRefused(long other) {
    loop.take(() -> node.onLinkRefused(other));
  }

  @Override
  public void onEvent(Runnable event) {
    loop.take(event);
  }
}
