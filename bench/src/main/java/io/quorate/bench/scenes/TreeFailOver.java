package io.quorate.bench.scenes;

import io.quorate.bench.report.Report;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Ensemble;
import io.quorate.bench.systems.StoreClient;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the time without writes after the leader is killed. ZooKeeper's client knows the two
/// other nodes, and sets a znode every 10 ms. The time ends with the first success of a write that
/// was sent after the kill.
public final class TreeFailOver {
  public static final String ROW =
      Report.ZOOKEEPER_CLIENT + "pause after SIGKILL of the leader, ms";

  private static final int EVERY_MILLIS = 10;
  private static final int WRITES_BEFORE = 200;
  private static final byte[] VALUE = new byte[256];

  private TreeFailOver() {}

  /// Kills the leader, waits until a write succeeds, and restarts the killed node.
  ///
  /// @return the time without writes in milliseconds
  public static double once(Ensemble servers) throws Exception {
    int leader = servers.awaitLeader();
    var survivors = new ArrayList<>(servers.addresses());
    survivors.remove(leader);
    var path = "/fail-over-" + System.nanoTime();
    try (var client = StoreClient.connect(Product.ZOOKEEPER, String.join(",", survivors))) {
      client.create(path, VALUE).get();
      for (int i = 0; i < WRITES_BEFORE; i++) {
        client.write(path, VALUE).get();
        Thread.sleep(EVERY_MILLIS);
      }
      servers.kill(leader);
      long killed = System.nanoTime();
      var answered = new AtomicLong();
      while (answered.get() == 0) {
        if (System.nanoTime() - killed > TimeUnit.SECONDS.toNanos(30)) {
          throw new IllegalStateException("no write within 30 s");
        }
        var _ =
            client.write(path, VALUE).thenRun(() -> answered.compareAndSet(0, System.nanoTime()));
        Thread.sleep(EVERY_MILLIS);
      }
      servers.restart(leader);
      return (answered.get() - killed) / 1e6;
    }
  }
}
