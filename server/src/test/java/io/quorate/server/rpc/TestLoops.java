package io.quorate.server.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.quorate.base.accounts.AccountTree;
import io.quorate.services.rpc.Entry;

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

  public AccountTree accounts(long limit) {
    return new AccountTree(limit, Long.MAX_VALUE, new LoopPorts(node.next(), Runnable::run));
  }

  /// Makes listeners whose connections count in the accounts, as those of a node do.
  public ChannelFactory<ServerChannel> listeners(AccountTree accounts) {
    return () -> {
      var listener = new NioServerSocketChannel();
      listener
          .pipeline()
          .addFirst(
              new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object accepted) {
                  ClientConnection.add((Channel) accepted, accounts, Entry.OPEN, clients);
                  context.fireChannelRead(accepted);
                }
              });
      return listener;
    };
  }

  public void end() throws InterruptedException {
    clients.group().shutdownGracefully(0, 1, SECONDS).sync();
    node.shutdownGracefully(0, 1, SECONDS).sync();
  }
}
