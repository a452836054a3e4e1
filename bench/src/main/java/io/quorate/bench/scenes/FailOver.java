package io.quorate.bench.scenes;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.bench.systems.Contender;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the time without writes after the leader is killed. A client sends a put to another
/// node every 10 ms. The time ends with the first answer to a put that was sent after the kill.
final class FailOver {
  private static final int EVERY_MILLIS = 10;

  private FailOver() {}

  /// Kills the leader, waits until a write succeeds, and restarts the killed node.
  ///
  /// @return the time without writes in milliseconds
  static double once(Contender contender) throws Exception {
    int leader = contender.awaitLeader();
    int survivor = (leader + 1) % Contender.NODES;
    var stub = KVGrpc.newFutureStub(contender.channel(survivor));
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("fail-over"))
            .setValue(ByteString.copyFrom(new byte[256]))
            .build();
    for (int i = 0; i < 50; i++) {
      stub.withDeadlineAfter(5, TimeUnit.SECONDS).put(put).get();
      Thread.sleep(EVERY_MILLIS);
    }
    contender.kill(leader);
    long killed = System.nanoTime();
    var answered = new AtomicLong();
    while (answered.get() == 0) {
      if (System.nanoTime() - killed > 30_000_000_000L) {
        throw new IllegalStateException("no write within 30 s");
      }
      var answer = stub.withDeadlineAfter(30, TimeUnit.SECONDS).put(put);
      answer.addListener(
          () -> {
            try {
              answer.get();
              answered.compareAndSet(0, System.nanoTime());
            } catch (Exception e) {
              // The failure is ignored, because puts fail until there is a new leader.
            }
          },
          Runnable::run);
      Thread.sleep(EVERY_MILLIS);
    }
    contender.start(leader);
    contender.awaitSync();
    Thread.sleep(500);
    return (answered.get() - killed) / 1e6;
  }
}
