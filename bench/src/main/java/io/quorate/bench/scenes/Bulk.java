package io.quorate.bench.scenes;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.bench.load.Batches;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.RoundRobin;
import io.quorate.bench.load.Writers;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Measures large operations on many small keys: a delete of all of them, and a restart.
public final class Bulk {
  private static final int VALUE_BYTES = 100;
  private static final Batches BATCHES = new Batches(2_000);

  /// The server flag that lets a node accept the large transactions with which the keys are loaded.
  public static final String TXN_FLAG = "--max-txn-ops=" + BATCHES.size();

  /// The status codes after which a call may have taken effect, or may still do so.
  private static final Set<Status.Code> TIMED_OUT =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.UNKNOWN);

  private static final Duration REST = Duration.ofSeconds(3);
  private static final Duration AFTERMATH = Duration.ofSeconds(15);
  private static final Duration PACE = Duration.ofMillis(10);
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /// After a delete, puts count as flowing again once none has waited longer than [#CALM_MILLIS]
  /// for this many seconds.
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
    return rowsOfDelete(String.format(Locale.ROOT, "delete of %,d keys: ", keys));
  }

  public static List<String> leaseRows(int keys) {
    return rowsOfDelete(String.format(Locale.ROOT, "end of a lease with %,d keys: ", keys));
  }

  private static List<String> rowsOfDelete(String name) {
    return List.of(
        name + "seconds",
        name + "longest wait of other puts, seconds",
        name + "share of their earlier rate in the next " + AFTERMATH.toSeconds() + " seconds");
  }

  public static List<String> restartRows(int keys) {
    var name = String.format(Locale.ROOT, "restart with %,d keys: ", keys);
    return List.of(
        name + "own memory before, MB",
        name + "seconds until the first get",
        name + "seconds until the first count");
  }

  /// Measures one request that deletes all keys.
  public void delete() throws Exception {
    fill(contender.leaderChannel(), data.keys, data::putInOrder);
    var all =
        DeleteRangeRequest.newBuilder().setKey(Dataset.key(0)).setRangeEnd(Dataset.key(data.keys));
    besidePuts(
        deleteRows(data.keys),
        leader ->
            Dataset.expect(
                "deleted keys",
                data.keys,
                KVGrpc.newBlockingStub(leader).deleteRange(all.build()).getDeleted()));
  }

  /// Measures one request that revokes the lease to which all keys are attached.
  public void endLease() throws Exception {
    var grant = LeaseGrantRequest.newBuilder().setTTL(PATIENCE.toSeconds()).build();
    long lease = LeaseGrpc.newBlockingStub(contender.leaderChannel()).leaseGrant(grant).getID();
    fill(contender.leaderChannel(), data.keys, data.withLease(lease)::putInOrder);
    var revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
    besidePuts(
        leaseRows(data.keys), leader -> LeaseGrpc.newBlockingStub(leader).leaseRevoke(revoke));
  }

  /// Measures a delete while another client puts other keys. Both clients call the leader.
  private void besidePuts(List<String> rows, Consumer<Channel> delete) throws Exception {
    contender.awaitSync();
    int leader = contender.awaitLeader();
    try (var other = new RoundRobin(List.of(contender.addresses().get(leader)));
        var writer = new Writers(other, 1, PACE)) {
      Thread.sleep(REST);
      writer.lap();
      Thread.sleep(REST);
      double before = writer.lap().perSecond();
      long start = System.nanoTime();
      deleteAll(contender.channel(leader), delete);
      var took = Duration.ofNanos(System.nanoTime() - start);
      Thread.sleep(AFTERMATH.minus(took));
      var during = writer.lap();
      double longest = Math.max(during.pauseMillis(), longestWaitMillis(writer));
      report(rows, took.toNanos() / 1e9, longest / 1e3, during.perSecond() / before);
    }
  }

  /// Measures the memory and the restart of a node with many keys. The cluster must have a single
  /// node.
  public void restart() throws Exception {
    fill(contender.leaderChannel(), data.keys, data::putInOrder);
    long memory = Usage.ownBytes(contender.pids()[0]);
    var restart = Restart.measure(contender, contender.channel(0), data);
    report(restartRows(data.keys), memory / 1e6, restart.getSeconds(), restart.countSeconds());
  }

  /// Loads the keys in large transactions. The nodes must have been started with [#TXN_FLAG].
  static void fill(Channel leader, int keys, Batches.Puts puts) throws InterruptedException {
    double seconds = BATCHES.write(leader, keys, puts);
    System.err.printf(Locale.ROOT, "  %,d keys are loaded in %.1f s%n", keys, seconds);
  }

  /// Runs the delete, and waits until it has ended. If its call times out, the delete counts as
  /// ended once a linearizable get no longer finds the last key.
  private void deleteAll(Channel channel, Consumer<Channel> delete) throws InterruptedException {
    var stub =
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    var goesOn = Generator.during(PATIENCE);
    try {
      delete.accept(channel);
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

  /// Waits until puts flow again after a delete, and returns their longest pause during that wait.
  /// The wait is needed because a store may stall after it has answered the delete.
  private static double longestWaitMillis(Writers writer) throws InterruptedException {
    var goesOn = Generator.during(PATIENCE);
    double longest = 0;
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
