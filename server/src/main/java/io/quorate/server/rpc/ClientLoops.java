package io.quorate.server.rpc;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The loops that own the connections of clients, and their links to the node loop.
public final class ClientLoops {
  /// A client loop stops reading while this much waits for the node loop. That bounds the memory,
  /// and the length of the node's next turn.
  private static final long WAITING_BYTES = 1 << 20;

  /// Both directions between a client loop and the node loop.
  record Link(
      SingleThreadEventLoop client, SingleThreadEventLoop node, Mailbox toNode, Mailbox toClient) {}

  private final SingleThreadEventLoop node;
  private final EventLoopGroup group;
  private final List<Link> links = new ArrayList<>();

  /// @param node has one loop
  /// @param clients the same as `node` if that loop also owns the connections
  public ClientLoops(EventLoopGroup node, EventLoopGroup clients) {
    this.node = (SingleThreadEventLoop) node.next();
    this.group = clients;
    for (var each : clients) {
      if (each instanceof SingleThreadEventLoop loop && !loop.equals(this.node)) {
        // The mailbox to a client loop has no limit, because the node loop must never wait. The
        // clients' accounts limit what it sends.
        links.add(
            new Link(
                loop,
                this.node,
                new Mailbox(loop, this.node, WAITING_BYTES),
                new Mailbox(this.node, loop, Long.MAX_VALUE)));
      }
    }
  }

  /// The loops for listeners and connections.
  public EventLoopGroup group() {
    return group;
  }

  /// Runs a task on the node loop, after the current one.
  public Executor node() {
    return node;
  }

  /// The link of the loop that calls; null for the node loop.
  @Nullable Link current() {
    for (var link : links) {
      if (link.client.inEventLoop()) {
        return link;
      }
    }
    return null;
  }

  /// Runs a task of a connection on the node loop. It runs at once if that loop is the caller.
  public void onNode(Runnable task) {
    var link = current();
    if (link == null) {
      task.run();
    } else {
      link.toNode.post(task);
    }
  }
}
