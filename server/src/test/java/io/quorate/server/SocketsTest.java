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
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SocketsTest {
  private final CompletableFuture<Integer> tasksOfOneIteration = new CompletableFuture<>();
  private int tasks;

  /// A task that takes at least a millisecond, and is counted.
  private void work(SingleThreadEventLoop loop) {
    if (tasks++ == 0) {
      loop.executeAfterEventLoopIteration(() -> tasksOfOneIteration.complete(tasks));
    }
    Uninterruptibles.sleepUninterruptibly(1, TimeUnit.MILLISECONDS);
  }

  /// Each task submits the next, as buffered requests do.
  private void chain(SingleThreadEventLoop loop) {
    work(loop);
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

  private int tasksInFirstIteration(Consumer<SingleThreadEventLoop> submit) throws Exception {
    var group = Sockets.ofThisMachine().newLoop("test");
    try {
      submit.accept((SingleThreadEventLoop) group.next());
      return tasksOfOneIteration.get(PATIENCE_SECONDS, SECONDS);
    } finally {
      var _ = group.shutdownGracefully(0, 0, SECONDS);
    }
  }

  @Test
  void tasksThatWaitAtTheStartOfAnIterationAllRunInIt() throws Exception {
    int done =
        tasksInFirstIteration(loop -> {
          Runnable task = () -> work(loop);
          loop.executeAfterEventLoopIteration(
              () -> Collections.nCopies(200, task).forEach(loop::execute));
          loop.execute(() -> {});
        });
    assertThat(done).isEqualTo(200);
  }

  /// The limit is 1 + 64 tasks: the first task was already queued, and Netty then checks the clock
  /// only after every 64 tasks.
  @Test
  void chainOfTasksDoesNotKeepALoopFromItsSockets() throws Exception {
    assertThat(tasksInFirstIteration(loop -> loop.execute(() -> chain(loop))))
        .isLessThanOrEqualTo(1 + 64);
  }
}
