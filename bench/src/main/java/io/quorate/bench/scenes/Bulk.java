package io.quorate.bench.scenes;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.bench.load.Batches;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.RoundRobin;
import io.quorate.bench.load.Writers;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Large work on many small keys: a delete of all of them, and a restart.
public final class Bulk {
  private static final int VALUE_BYTES = 100;
  private static final Batches BATCHES = new Batches(2_000);

  /// Lets a node accept the transactions that load it.
  public static final String TXN_FLAG = "--max-txn-ops=" + BATCHES.size();

  /// The call may have taken effect, or may still do so.
  private static final Set<Status.Code> TIMED_OUT =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.UNKNOWN);

  private static final Duration REST = Duration.ofSeconds(3);
  private static final Duration PACE = Duration.ofMillis(10);
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /// Puts flow again once no wait has been longer than [#CALM_MILLIS] for this many seconds.
  private static final int CALM_SECONDS = 3;

  private static final int CALM_MILLIS = 500;

  private final Contender contender;
  private final Table table;
  private final Dataset data;

  public Bulk(Contender contender, Table table, int keys) {
    this.contender = contender;
    this.table = table;
    this.data = new Dataset(keys, VALUE_BYTES);
  }

  public static List<String> deleteRows(int keys) {
    var name = String.format(Locale.ROOT, "delete of %,d keys: ", keys);
    return List.of(name + "seconds", name + "longest wait of other puts, seconds");
  }

  public static List<String> restartRows(int keys) {
    var name = String.format(Locale.ROOT, "restart with %,d keys: seconds until the first ", keys);
    return List.of(name + "get", name + "count");
  }

  /// One request deletes all keys, while another client puts other keys. Both call the leader.
  public void delete() throws Exception {
    fill();
    contender.awaitSync();
    int leader = contender.awaitLeader();
    try (var other = new RoundRobin(List.of(contender.addresses().get(leader)));
        var writer = new Writers(other, 1, PACE)) {
      Thread.sleep(REST);
      writer.lap();
      long start = System.nanoTime();
      deleteAll(contender.channel(leader));
      double seconds = (System.nanoTime() - start) / 1e9;
      report(deleteRows(data.keys), seconds, longestWaitMillis(writer) / 1e3);
    }
  }

  /// Needs a single node.
  public void restart() throws Exception {
    fill();
    var restart = Restart.measure(contender, data);
    report(restartRows(data.keys), restart.getSeconds(), restart.countSeconds());
  }

  private void fill() throws Exception {
    var leader = contender.channel(contender.awaitLeader());
    double seconds = BATCHES.write(leader, data.keys, data::putInOrder);
    System.err.printf(Locale.ROOT, "  %,d keys are loaded in %.1f s%n", data.keys, seconds);
  }

  /// If the call times out, the delete has ended once a linearizable get misses the last key.
  private void deleteAll(Channel channel) throws InterruptedException {
    var stub =
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    var goesOn = Generator.during(PATIENCE);
    var all =
        DeleteRangeRequest.newBuilder().setKey(Dataset.key(0)).setRangeEnd(Dataset.key(data.keys));
    try {
      Dataset.expect("deleted keys", data.keys, stub.deleteRange(all.build()).getDeleted());
    } catch (StatusRuntimeException e) {
      requireTimeout(e);
      System.err.println(
          "  the delete's call has failed, so gets wait for its effect: " + e.getMessage());
      while (!isDeleted(stub)) {
        if (!goesOn.test(0)) {
          throw new IllegalStateException("the delete has not taken effect", e);
        }
        Thread.sleep(PACE);
      }
    }
  }

  private boolean isDeleted(KVGrpc.KVBlockingStub stub) {
    try {
      return stub.range(Dataset.range(data.keys - 1, data.keys).build()).getKvsCount() == 0;
    } catch (StatusRuntimeException e) {
      requireTimeout(e);
      return false;
    }
  }

  private static void requireTimeout(StatusRuntimeException e) {
    if (!TIMED_OUT.contains(e.getStatus().getCode())) {
      throw e;
    }
  }

  /// Waits until puts flow again, because a store may stall after it has answered the delete.
  private static double longestWaitMillis(Writers writer) throws InterruptedException {
    var goesOn = Generator.during(PATIENCE);
    double longest = writer.lap().pauseMillis();
    int calmSeconds = 0;
    while (calmSeconds < CALM_SECONDS) {
      if (!goesOn.test(0)) {
        throw new IllegalStateException("puts do not flow again after the delete");
      }
      TimeUnit.SECONDS.sleep(1);
      double pause = writer.lap().pauseMillis();
      longest = Math.max(longest, pause);
      calmSeconds = pause > CALM_MILLIS ? 0 : calmSeconds + 1;
    }
    return longest;
  }

  private void report(List<String> rows, double... values) {
    for (int i = 0; i < values.length; i++) {
      table.report(rows.get(i), contender.system, values[i]);
    }
  }
}
