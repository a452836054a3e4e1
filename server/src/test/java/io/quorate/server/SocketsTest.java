package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.channel.SingleThreadEventLoop;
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

  /// Netty looks at the clock after each 64 tasks.
  @Test
  void chainOfTasksDoesNotKeepALoopFromItsSockets() throws Exception {
    var group = Sockets.ofThisMachine().newLoop("test");
    try {
      var loop = (SingleThreadEventLoop) group.next();
      loop.execute(() -> chain(loop));
      assertThat(tasksOfOneIteration.get(PATIENCE_SECONDS, SECONDS)).isLessThanOrEqualTo(64);
    } finally {
      var _ = group.shutdownGracefully(0, 0, SECONDS);
    }
  }
}
