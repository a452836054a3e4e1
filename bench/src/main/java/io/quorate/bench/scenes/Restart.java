package io.quorate.bench.scenes;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.bench.load.Call;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.RangeReads;
import io.quorate.bench.systems.Contender;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;

/// The times that a node needs to serve again after SIGKILL, measured from the start of its new
/// process.
///
/// @param getSeconds the time until a get succeeds
/// @param countSeconds the time until a count of all keys is answered, which is sent after that get
record Restart(double getSeconds, double countSeconds) {
  private static final Duration PATIENCE = Duration.ofMinutes(30);
  private static final Duration POLL = Duration.ofMillis(20);

  /// Kills and restarts node 0, and measures its restart.
  ///
  /// @param channel a channel to node 0
  /// @param data the keys that the node holds
  static Restart measure(Contender contender, Channel channel, Dataset data)
      throws IOException, InterruptedException {
    contender.kill(0);
    long start = System.nanoTime();
    contender.start(0);
    awaitGet(contender, 0, channel, data.get());
    double getSeconds = (System.nanoTime() - start) / 1e9;
    new RangeReads(channel, data.keys).count(data.keys);
    return new Restart(getSeconds, (System.nanoTime() - start) / 1e9);
  }

  /// Waits until a node that starts has answered a linearizable get.
  static void awaitGet(
      Contender contender, int node, Channel channel, Call<RangeRequest, RangeResponse> get)
      throws InterruptedException {
    var goesOn = Generator.during(PATIENCE);
    while (!answers(channel, get)) {
      if (!contender.isAlive(node) || !goesOn.test(0)) {
        throw new IllegalStateException("the node did not restart; see " + contender.directory());
      }
      Thread.sleep(POLL);
      contender.channel(node).resetConnectBackoff();
    }
  }

  static boolean answers(Channel channel, Call<RangeRequest, RangeResponse> get) {
    try {
      get.check().accept(KVGrpc.newBlockingStub(channel).range(get.request()));
      return true;
    } catch (StatusRuntimeException e) {
      // gRPC reports UNKNOWN if it writes the call to the connection of the killed process.
      boolean hasLostConnection = e.getCause() instanceof ClosedChannelException;
      if (e.getStatus().getCode() != Status.Code.UNAVAILABLE && !hasLostConnection) {
        throw e;
      }
      return false;
    }
  }
}
