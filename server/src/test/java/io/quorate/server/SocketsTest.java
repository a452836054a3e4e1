package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SingleThreadEventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SocketsTest {
  private final CompletableFuture<Integer> tasksOfOneIteration = new CompletableFuture<>();
  private int tasks;

  /// Each task takes at least a millisecond and submits the next, as buffered requests do.
  private void chain(SingleThreadEventLoop loop) {
    if (tasks++ == 0) {
      loop.executeAfterEventLoopIteration(() -> tasksOfOneIteration.complete(tasks));
    }
    Uninterruptibles.sleepUninterruptibly(1, TimeUnit.MILLISECONDS);
    if (!tasksOfOneIteration.isDone()) {
      loop.execute(() -> chain(loop));
    }
  }

  @Test
  void listenerAcceptsManyWaitingConnectionsInOneIteration() throws Exception {
    for (var sockets : EnumSet.of(Sockets.NIO, Sockets.ofThisMachine())) {
      assertThat(firstAccepts(sockets)).as("%s", sockets).isEqualTo(Sockets.ACCEPTS_PER_ITERATION);
    }
  }

  private static int firstAccepts(Sockets sockets) throws Exception {
    var group = sockets.newLoop("test");
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var listener = sockets.newListener(any);
    var inFirstIteration = new CompletableFuture<Integer>();
    listener.config().setAutoRead(false);
    listener
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              private int accepted;

              @Override
              public void channelRead(ChannelHandlerContext context, Object connection) {
                accepted++;
                ((Channel) connection).unsafe().closeForcibly();
              }

              @Override
              public void channelReadComplete(ChannelHandlerContext context) {
                inFirstIteration.complete(accepted);
              }
            });
    try {
      group.register(listener).sync();
      listener.bind(any).sync();
      var at = (InetSocketAddress) listener.localAddress();
      for (int i = 0; i < 2 * Sockets.ACCEPTS_PER_ITERATION; i++) {
        new Socket(at.getAddress(), at.getPort()).close();
      }
      listener.config().setAutoRead(true);
      return inFirstIteration.get(PATIENCE_SECONDS, SECONDS);
    } finally {
      var _ = group.shutdownGracefully(0, 0, SECONDS);
    }
  }

  @Test
  void tasksThatWaitAtTheStartOfAnIterationAllRunInIt() throws Exception {
    var group = Sockets.ofThisMachine().newLoop("test");
    try {
      var loop = (SingleThreadEventLoop) group.next();
      Runnable task =
          () -> {
            if (tasks++ == 0) {
              loop.executeAfterEventLoopIteration(() -> tasksOfOneIteration.complete(tasks));
            }
            Uninterruptibles.sleepUninterruptibly(1, TimeUnit.MILLISECONDS);
          };
      loop.executeAfterEventLoopIteration(
          () -> Collections.nCopies(200, task).forEach(loop::execute));
      loop.execute(() -> {});
      assertThat(tasksOfOneIteration.get(PATIENCE_SECONDS, SECONDS)).isEqualTo(200);
    } finally {
      var _ = group.shutdownGracefully(0, 0, SECONDS);
    }
  }

  /// The first task has waited. Netty then looks at the clock after each 64 tasks.
  @Test
  void chainOfTasksDoesNotKeepALoopFromItsSockets() throws Exception {
    var group = Sockets.ofThisMachine().newLoop("test");
    try {
      var loop = (SingleThreadEventLoop) group.next();
      loop.execute(() -> chain(loop));
      assertThat(tasksOfOneIteration.get(PATIENCE_SECONDS, SECONDS)).isLessThanOrEqualTo(1 + 64);
    } finally {
      var _ = group.shutdownGracefully(0, 0, SECONDS);
    }
  }
}
