package io.quorate.server.rpc;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The loops that own the connections of clients, and their links to the node loop.
public final class ClientLoops {
  /// A client loop stops reading while this many bytes wait for the node loop. That bounds the
  /// memory, and the time that the node loop needs to handle the waiting input.
  private static final long WAITING_BYTES = 1 << 20;

  /// The mailboxes in both directions between a client loop and the node loop.
  record Link(
      SingleThreadEventLoop client, SingleThreadEventLoop node, Mailbox toNode, Mailbox toClient) {}

  private final SingleThreadEventLoop node;
  private final EventLoopGroup group;
  private final List<Link> links = new ArrayList<>();

  /// Links each client loop to the node loop.
  ///
  /// @param node the group with the node loop as its only loop
  /// @param clients the client loops; the same as `node` if the node loop also owns the connections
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

  /// Returns an executor that runs a task on the node loop, after the current task.
  public Executor node() {
    return node;
  }

  /// Returns the [Link] between the node loop and the client loop on which this method is called,
  /// or null if it is called on the node loop.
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
