package io.quorate.server.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BalancedLoopTest {
  private static final int TASKS = 1_000;

  private final MultiThreadIoEventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()) {
        @Override
        protected IoEventLoop newChild(
            Executor executor, IoHandlerFactory handlers, Object... args) {
          return new BalancedLoop(this, executor, handlers);
        }
      };
  private final BalancedLoop loop = (BalancedLoop) group.next();
  private final AtomicInteger done = new AtomicInteger();
  private final CompletableFuture<Integer> inFirstIteration = new CompletableFuture<>();

  @AfterEach
  void stop() throws InterruptedException {
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
  }

  /// Takes so long that all tasks together exceed the loop's time limit many times.
  private void work() {
    if (done.getAndIncrement() == 0) {
      loop.executeAfterEventLoopIteration(() -> inFirstIteration.complete(done.get()));
    }
    LockSupport.parkNanos(100_000);
  }

  @Test
  void tasksThatWaitAllRunBeforeTheSocketsAreReadAgain() {
    loop.execute(() ->
        loop.executeAfterEventLoopIteration(() -> {
          for (int i = 0; i < TASKS; i++) {
            loop.execute(this::work);
          }
        }));

    assertThat(inFirstIteration.join()).isEqualTo(TASKS);
  }

  @Test
  void tasksThatSubmitFurtherTasksDoNotKeepTheLoopFromItsSockets() {
    loop.execute(this::workOn);

    assertThat(inFirstIteration.join()).isLessThan(TASKS / 2);
  }

  private void workOn() {
    work();
    if (done.get() < TASKS) {
      loop.execute(this::workOn);
    }
  }
}
