package io.quorate.simulation.experiment;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.consensus.Protocol;
import io.quorate.services.placement.Placer;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.experiment.Testbed.Traffic;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/// Measures the work of the busiest node in a healthy cluster whose groups and load grow with its
/// number of nodes. The nodes lie in three zones.
public final class Growth {
  /// Chooses the nodes at which the calls arrive. Calls come at random times, and each is for a
  /// random group.
  public enum Load {
    /// The cluster is idle: it gets no calls from clients.
    NONE,
    /// Each call goes to a random node with a replica of its group.
    AT_A_REPLICA,
    /// Each call goes to a random node, which forwards it if it lacks the replica.
    AT_ANY_NODE
  }

  /// The highest rates of messages, bytes and flushes at any node, per second. A message counts for
  /// its sender and its receiver.
  ///
  /// @param flushes forced disk writes
  public record Result(double messages, double bytes, double flushes) {}

  public static final int GROUPS_PER_NODE = 4;

  /// The number of calls per node and second. Half of them are puts, and half are linearizable
  /// gets.
  public static final int CALLS = 400;

  private static final int KEYS = 100;
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  private final SimulatedCluster cluster;
  private final World world;
  private final Tally tally;
  private final Draw draw;

  /// The hosts with a replica of each group, by the group's name.
  private final TreeMap<String, List<SimulatedHost>> holders = new TreeMap<>();

  private long unanswered;

  /// Starts a cluster, and waits until its replicas and leaders have come to rest.
  ///
  /// @param replicas the replicas of each group; 0 puts each group on all nodes
  public Growth(long seed, int nodes, Protocol protocol, int replicas) {
    var settings = World.Settings.ofProduction(nodes, protocol);
    cluster = new SimulatedCluster(seed, settings, SimulatedStores.ofProduction(), 0, Trace.NONE);
    world = cluster.world;
    draw = new Draw(seed);
    tally = new Tally(protocol, world.timeline()::now);
    world.replaceChecker(tally);
    cluster.useZones(PlacerTask.Settings.DEFAULT.deadAfterNanos());
    world.startAll();
    world.run(5 * SECOND); // wait until all nodes support placement
    var calls = cluster.calls;
    var first = cluster.sites().getFirst();
    if (replicas > 0) {
      calls.await(calls.setReplicas(first, GroupEntry.DEFAULT, Placer.DEFAULT_VOTERS));
    }
    var names = IntStream.range(0, GROUPS_PER_NODE * nodes).mapToObj(i -> "g" + i).toList();
    names.forEach(name -> calls.await(calls.create(first, name, protocol.name(), replicas)));
    world.run(30 * SECOND);
    var changes = calls.await(calls.changes(first));
    if (changes.getGroupsCount() > 0) {
      throw new IllegalStateException("replicas still move: " + changes.getGroupsList());
    }
    for (var group : changes.getPlacementsList()) {
      var hosts = group.getVotersList().stream().map(id -> requireNonNull(cluster.siteOf(id)).host);
      holders.put(group.getGroup(), hosts.toList());
    }
    holders.remove(GroupEntry.DEFAULT);
  }

  /// Runs a load, and returns the highest rates at any node.
  ///
  /// @param nanos the duration of the measurement, which follows a second of the same load
  public Result measure(Load load, long nanos) {
    run(load, SECOND);
    var before = traffic();
    run(load, nanos);
    var after = traffic();
    if (!world.runUntil(() -> unanswered == 0, MILLISECOND, SECOND)) {
      throw new IllegalStateException(unanswered + " calls got no answer in a healthy cluster");
    }
    var nodes =
        IntStream.range(0, after.size()).mapToObj(i -> after.get(i).since(before.get(i))).toList();
    double seconds = nanos / (double) SECOND;
    return new Result(
        highest(nodes, Traffic::messages) / seconds,
        highest(nodes, Traffic::bytes) / seconds,
        highest(nodes, Traffic::flushes) / seconds);
  }

  private List<Traffic> traffic() {
    return world.hosts().stream().map(host -> tally.trafficOf(host.id())).toList();
  }

  private static long highest(List<Traffic> nodes, ToLongFunction<Traffic> count) {
    return nodes.stream().mapToLong(count).max().orElseThrow();
  }

  private void run(Load load, long nanos) {
    var hosts = world.hosts();
    var groups = new ArrayList<>(holders.keySet());
    long calls = load == Load.NONE ? 0 : nanos * CALLS * hosts.size() / SECOND;
    for (long i = 0; i < calls; i++) {
      var group = draw.pick(groups);
      var host = draw.pick(load == Load.AT_ANY_NODE ? hosts : requireNonNull(holders.get(group)));
      world.timeline().in(draw.below(nanos), () -> call(host, group));
    }
    world.run(nanos);
  }

  private void call(SimulatedHost host, String group) {
    var key = ByteString.copyFromUtf8("key" + draw.below(KEYS));
    var reply =
        Rpc.Reply.of(
            _ -> unanswered--,
            error -> {
              throw new IllegalStateException(
                  "a call failed in a healthy cluster: " + error.text());
            });
    var caller = cluster.caller.in(group);
    unanswered++;
    if (draw.chance(0.5)) {
      var value = ByteString.copyFrom(new byte[Cost.VALUE]);
      var put = PutRequest.newBuilder().setKey(key).setValue(value).build();
      caller.call(host, "etcdserverpb.KV/Put", Rpc.Metadata.NONE, put, reply);
    } else {
      var get = RangeRequest.newBuilder().setKey(key).build();
      caller.call(host, "etcdserverpb.KV/Range", Rpc.Metadata.NONE, get, reply);
    }
  }
}
