package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Folder.Extent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Reads many byte ranges (extents) of files. While the kernel has them cached, the caller reads
/// them alone. Once reads wait for the disk, other threads join in, because a disk serves several
/// requests in about the time of one.
final class ParallelReads {
  /// The instance for all stores of the process. Its threads end when they are idle.
  static final ParallelReads SHARED = new ParallelReads(System::nanoTime);

  private static final int THREADS = 7;

  /// A read counts as slow if it takes this long, plus a nanosecond for each byte. A read from the
  /// page cache takes a few microseconds, and less than a nanosecond for each byte.
  private static final long SLOW_NANOS = 40_000;

  /// The number of slow reads after which other threads join in. A single slow read may only mean
  /// that the thread was descheduled.
  private static final int SLOW_READS = 2;

  private final LongSupplier clock;
  private final Executor threads =
      new ThreadPoolExecutor(
          0,
          THREADS,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("quorate-file-reads-", 1).factory(),
          // A rejected task is discarded, because the caller reads whatever no thread takes.
          new ThreadPoolExecutor.DiscardPolicy());

  ParallelReads(LongSupplier clock) {
    this.clock = clock;
  }

  List<Bytes> readAll(List<Extent> extents, Function<Extent, Bytes> read) {
    var all = new ArrayList<Bytes>(extents.size());
    int slow = 0;
    while (all.size() < extents.size() && slow < SLOW_READS) {
      var extent = extents.get(all.size());
      long start = clock.getAsLong();
      all.add(read.apply(extent));
      slow += clock.getAsLong() - start > SLOW_NANOS + extent.count() ? 1 : 0;
    }
    if (all.size() < extents.size()) {
      all.addAll(inParallel(extents.subList(all.size(), extents.size()), read));
    }
    return all;
  }

  private List<Bytes> inParallel(List<Extent> extents, Function<Extent, Bytes> read) {
    var results = extents.stream().map(_ -> new CompletableFuture<Bytes>()).toList();
    var next = new AtomicInteger();
    Runnable work =
        () -> {
          for (int i = next.getAndIncrement(); i < extents.size(); i = next.getAndIncrement()) {
            try {
              results.get(i).complete(read.apply(extents.get(i)));
            } catch (RuntimeException | Error e) {
              results.get(i).completeExceptionally(e);
            }
          }
        };
    for (int i = 0; i < Math.min(THREADS, extents.size() - 1); i++) {
      threads.execute(work);
    }
    work.run();
    try {
      return results.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
