package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.request.Outcome;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A run with transactions across three groups, each with a protocol of its own: first with the
/// faults of its seed, then healed. At the end, all transactions must be finished, and their
/// history must be strictly serializable.
public final class TransactionSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// After this time without faults, no session and no lock may be left.
  private static final long REPAIR = 30 * SECOND;

  private static final int CLIENTS = 8;

  /// Some runs have this many clients, for heavy contention.
  private static final int MANY_CLIENTS = 24;

  /// @param violation null if no invariant was violated
  /// @param committed number of transactions that clients know to be committed
  public record Report(
      long seed,
      Simulation.@Nullable Violation violation,
      int committed,
      Map<String, Integer> coverage) {}

  private final long seed;
  private final long faults;
  private final ThreeGroups cluster;
  private final World<Outcome> world;

  private final TransactionClients clients;
  private final int clientCount;

  private TransactionSimulation(long seed, Profile profile, long faults, Trace trace) {
    this.seed = seed;
    this.faults = faults;
    var draw = new Draw(seed);
    cluster = new ThreeGroups(draw, trace);
    world = cluster.world;
    clients = new TransactionClients(world, cluster.caller, draw.split(), ThreeGroups.NAMES);
    cluster.drawFaults(draw, profile, faults);
    clientCount = draw.chance(0.25) ? MANY_CLIENTS : CLIENTS;
  }

  /// @param faults duration of the fault phase in nanoseconds
  public static Report run(long seed, Profile profile, long faults, Trace trace) {
    var run = new TransactionSimulation(seed, profile, faults, trace);
    return run.report(run.cluster.violationOf(run::runPhases));
  }

  private void runPhases() {
    cluster.begin();
    var job = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(TransactionWorkload.JOB));
    cluster.await("etcdserverpb.KV/Put", Rpc.Metadata.NONE, job.build());
    cluster.beginFaults(faults);
    clients.begin(clientCount, ThreeGroups.CALM + faults + SECOND);
    world.run(faults + SECOND);
    world.run(REPAIR);
    checkNothingLeft();
    clients.verify(cluster.content(Rpc.Metadata.NONE));
    cluster.checkEqual();
  }

  /// No locks, no prepared transactions and no decisions (T8, T9).
  private void checkNothingLeft() {
    for (var host : world.hosts()) {
      check(host.isUp(), "C16", "node %s is down at the end: %s", host, host.failure());
      cluster
          .machines
          .all(host)
          .forEach((group, store) -> {
            var left = store.transactions();
            check(
                left.isIdle(),
                "T9",
                "group %s of node %s still has %s and %s",
                group,
                host,
                left.holding(),
                left.decisions());
          });
    }
  }

  private Report report(Simulation.@Nullable Violation violation) {
    return new Report(
        seed, violation, clients.committed(), new TreeMap<>(world.coverage().counts()));
  }
}
