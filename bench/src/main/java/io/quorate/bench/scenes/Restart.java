package io.quorate.bench.scenes;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.KVGrpc;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.RangeReads;
import io.quorate.bench.systems.Contender;
import java.io.IOException;
import java.time.Duration;

/// A restart of a single node after SIGKILL. The times run from the start of the new process.
///
/// @param getSeconds until a get succeeds
/// @param countSeconds until a count of all keys is answered, which is sent after that get
record Restart(double getSeconds, double countSeconds) {
  private static final Duration PATIENCE = Duration.ofMinutes(30);
  private static final Duration POLL = Duration.ofMillis(20);

  /// @param data the keys that the node holds
  static Restart measure(Contender contender, Dataset data)
      throws IOException, InterruptedException {
    contender.kill(0);
    long start = System.nanoTime();
    contender.start(0);
    var channel = contender.channel(0);
    while (!answers(contender, data)) {
      if (!contender.isAlive(0) || System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IllegalStateException("the node did not restart; see " + contender.directory());
      }
      Thread.sleep(POLL);
      channel.resetConnectBackoff();
    }
    double getSeconds = (System.nanoTime() - start) / 1e9;

    new RangeReads(channel, data.keys).count(data.keys);
    return new Restart(getSeconds, (System.nanoTime() - start) / 1e9);
  }

  private static boolean answers(Contender contender, Dataset data) {
    var get = data.get();
    try {
      get.check().accept(KVGrpc.newBlockingStub(contender.channel(0)).range(get.request()));
      return true;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
        throw e;
      }
      return false;
    }
  }
}
