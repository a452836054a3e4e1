package io.quorate.bench;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.bench.Load.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/// Measures a cluster from its first start on, without any warm-up.
final class FirstMinute {
  private static final String START = "after a first start";
  private static final int SLICES = 9;
  private static final int SLICE_SECONDS = 5;
  private static final int IN_FLIGHT = 16;
  private static final long POLL_MILLIS = 20;

  private final Contender contender;
  private final Scenes scenes;
  private final Load load;
  private final Table table;

  FirstMinute(Contender contender, Scenes scenes, Load load, Table table) {
    this.contender = contender;
    this.scenes = scenes;
    this.load = load;
    this.table = table;
  }

  /// @param startNanos time at which the first process was started
  void measure(long startNanos) throws Exception {
    awaitFirstPut();
    add(START + ": ms until the first put succeeds", (System.nanoTime() - startNanos) / 1e6);
    int leader = contender.awaitLeader();
    for (int slice = 0; slice < SLICES; slice++) {
      var result = load.run(Kind.PUT, contender.port(leader), IN_FLIGHT, SLICE_SECONDS);
      int from = slice * SLICE_SECONDS;
      add(
          "%s, puts, %s in flight, seconds %s to %s: per second"
              .formatted(START, IN_FLIGHT, from, from + SLICE_SECONDS),
          result.perSecond());
    }
    oneInFlight("then puts, 1 in flight", Kind.PUT, leader);
    oneInFlight("then linearizable gets, 1 in flight", Kind.GET, leader);
    add("then resident memory of all three, MB", Usage.of(contender.pids()).residentBytes() / 1e6);
    add(
        "the same with shared pages counted once, MB",
        Usage.proportionalBytes(contender.pids()) / 1e6);
  }

  private void awaitFirstPut() throws InterruptedException {
    while (!accepts(contender.port(0))) { // costs less CPU time than attempts of gRPC
      Thread.sleep(POLL_MILLIS);
    }
    KVGrpc.newBlockingStub(contender.channel(0))
        .withWaitForReady()
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("first")).build());
  }

  private static boolean accepts(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void oneInFlight(String name, Kind kind, int leader) throws Exception {
    scenes.measured(name, kind, () -> load.run(kind, contender.port(leader), 1, 2 * SLICE_SECONDS));
  }

  private void add(String row, double value) {
    table.report(row, contender.system, value);
  }
}
