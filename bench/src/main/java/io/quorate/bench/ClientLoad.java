package io.quorate.bench;

import io.quorate.client.QuorateClient;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A process that puts load on a cluster through the Java client on its class path. It reads the
/// name of a [Row] from stdin, runs it for a time slice, and prints the operations per second.
final class ClientLoad {
  private static final long SLICE_NANOS = 1_000_000_000;
  private static final String VALUE = "x".repeat(256);

  enum Row {
    PUT("puts, 1 thread", 1),
    PUTS("puts, 64 threads", 64),
    PUTS_ONCE("puts with writingOnce(), 64 threads", 64),
    LOCK("lock and unlock, 1 client", 1),
    HAND_OVERS("lock hand-overs, 8 clients", 8);

    final String title;
    final int threads;

    Row(String title, int threads) {
      this.title = title;
      this.threads = threads;
    }
  }

  private final List<QuorateClient> clients;
  private final QuorateClient once;

  private ClientLoad(String[] addresses) {
    clients =
        Stream.generate(() -> QuorateClient.connect(addresses))
            .limit(Row.HAND_OVERS.threads)
            .toList();
    once = clients.getFirst().writingOnce();
  }

  public static void main(String[] addresses) throws Exception {
    var load = new ClientLoad(addresses);
    for (var line = IO.readln(); line != null; line = IO.readln()) {
      IO.println(load.rate(Row.valueOf(line)));
    }
  }

  private double rate(Row row) throws Exception {
    long start = System.nanoTime();
    var work =
        IntStream.range(0, row.threads)
            .<Callable<Long>>mapToObj(thread -> () -> repeat(row, thread, start))
            .toList();
    long operations = 0;
    try (var threads = Executors.newFixedThreadPool(row.threads)) {
      for (var count : threads.invokeAll(work)) {
        operations += count.get();
      }
    }
    return operations * 1e9 / (System.nanoTime() - start);
  }

  private long repeat(Row row, int thread, long start) throws InterruptedException {
    long count = 0;
    for (; System.nanoTime() - start < SLICE_NANOS; count++) {
      switch (row) {
        case PUT, PUTS -> clients.getFirst().put("key" + thread, VALUE);
        case PUTS_ONCE -> once.put("key" + thread, VALUE);
        case LOCK, HAND_OVERS -> clients.get(thread).lock("bench").acquire().close();
      }
    }
    return count;
  }
}
