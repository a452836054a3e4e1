package io.quorate.server;

import io.quorate.replica.ports.Worker;
import io.quorate.server.disk.DiskThread;
import io.quorate.store.storage.engine.Readers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The threads that read from a node's disk. Each starts with its first task.
final class ReaderThreads {
  private static final int MAX_LOOKUPS = 4;

  /// The maximum number of threads for long reads. It is low because each long read may hold a
  /// large response in memory.
  private static final int MAX_SCANS = 2;

  private final List<DiskThread> threads = new ArrayList<>();
  private final Executor loop;
  private final Consumer<Throwable> failed;
  private final Readers readers;

  /// Creates the reader threads; their number depends on the number of cores.
  ///
  /// @param responseBytes the maximum size of a response
  /// @param loop runs the callbacks of tasks
  /// @param failed called if a task fails
  ReaderThreads(int cores, long responseBytes, Executor loop, Consumer<Throwable> failed) {
    this.loop = loop;
    this.failed = failed;
    this.readers =
        new Readers(
            workers("short-reads", Math.clamp(cores / 2, 1, MAX_LOOKUPS)),
            worker("page-reads"),
            workers("long-reads", Math.clamp(cores / 4, 1, MAX_SCANS)),
            preparer(responseBytes),
            worker("reader"));
  }

  private List<Worker> workers(String name, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(each -> worker(name + "-" + each)).toList();
  }

  private Worker worker(String name) {
    var thread = new DiskThread(name, failed);
    threads.add(thread);
    return new ThreadWorker(thread, loop);
  }

  private Worker preparer(long responseBytes) {
    var perTask = DiskThread.perTask("preparer", failed);
    threads.add(perTask);
    return new TurnWorker(perTask, loop, responseBytes);
  }

  Readers readers() {
    return readers;
  }

  /// Stops reporting failures of the reader threads, because none of their results is needed from
  /// now on.
  void abandon() {
    threads.forEach(DiskThread::abandon);
  }

  /// Accepts no more tasks, and waits briefly for the submitted ones.
  ///
  /// @return whether all tasks have finished
  boolean finishWithin(long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    boolean areFinished = true;
    for (var thread : threads) {
      areFinished &= thread.finishWithin(TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()));
    }
    return areFinished;
  }
}
