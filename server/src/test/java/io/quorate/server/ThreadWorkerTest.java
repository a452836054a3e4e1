package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.disk.DiskThread;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ThreadWorkerTest {
  @Test
  void busyWorkerRunsLaterTasksBeforeAGentleOne() throws InterruptedException {
    var done = new LinkedBlockingQueue<String>();
    var thread = new DiskThread("test", failure -> done.add(failure.toString()));
    var worker = new ThreadWorker(thread, Runnable::run);
    worker.runGently(() -> LockSupport.parkNanos(150_000_000), () -> done.add("slice"));
    assertThat(done.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("slice");

    worker.run(() -> {}, () -> done.add("flush"));
    worker.runGently(() -> {}, () -> done.add("slice"));
    worker.run(() -> {}, () -> done.add("flush"));

    for (var expected : List.of("flush", "flush", "slice")) {
      assertThat(done.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo(expected);
    }
    thread.finish();
  }
}
