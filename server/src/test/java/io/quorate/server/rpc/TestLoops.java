package io.quorate.server.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;

/// A node loop, and perhaps loops for clients.
public record TestLoops(EventLoopGroup node, ClientLoops clients) {
  /// @param count 0 if the node loop owns the connections
  public static TestLoops withClientLoops(int count) {
    var node = group(1);
    return new TestLoops(node, new ClientLoops(node, count == 0 ? node : group(count)));
  }

  private static EventLoopGroup group(int count) {
    return new MultiThreadIoEventLoopGroup(count, NioIoHandler.newFactory());
  }

  public void end() throws InterruptedException {
    clients.group().shutdownGracefully(0, 1, SECONDS).sync();
    node.shutdownGracefully(0, 1, SECONDS).sync();
  }
}
