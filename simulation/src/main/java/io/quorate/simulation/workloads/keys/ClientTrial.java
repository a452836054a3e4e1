package io.quorate.simulation.workloads.keys;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.LockQueue;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.faults.Faults;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/// Checks the promises that the Java client makes while a cluster is healthy. Random faults rarely
/// leave it healthy for long, so the trial strikes faults of its own.
final class ClientTrial {
  private static final long STEP = 50 * MILLISECOND;
  private static final long RECOVERY = 2 * SECOND;
  private static final long PATIENCE = 30 * SECOND;
  private static final RangeRequest READ =
      Keys.single(ClientProgram.bytes("z/trial")).range().build();

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final List<SimulatedHost> intact;
  private boolean isHeld;
  private boolean isWatching;
  private boolean hasRead;

  ClientTrial(World world, Caller caller, Draw draw, List<SimulatedHost> intact) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.intact = intact;
  }

  /// Runs one of the two scenarios. The choice is random if more than one host is intact.
  ///
  /// @param hasSpareNode whether the cluster has a quorum without any one follower
  void run(boolean hasSpareNode) {
    if (intact.size() > 1 && draw.chance(0.5)) {
      keepsItsLease(hasSpareNode);
    } else {
      returnsWithTheCluster();
    }
  }

  /// Checks that the client keeps its lease while one node fails in any way (K2).
  private void keepsItsLease(boolean hasSpareNode) {
    var hosts = new ArrayList<>(intact);
    Collections.rotate(hosts, draw.below(hosts.size()));
    var client = new SimulatedClient(world, caller, draw.split(), hosts);
    var claim = new Acquirable.Claim(ByteString.EMPTY, draw.between(4, 6));
    client
        .call(ClientProgram.VIEW, task -> LockQueue.ofLock("trial", false).acquire(task, claim, 0))
        .handle(
            held -> {
              isHeld = true;
              held.orElseThrow().listen(() -> isHeld = false);
            },
            why -> {});
    check(
        world.runUntil(() -> isHeld, STEP, PATIENCE),
        "K2",
        "a client gets no lock from a healthy cluster");
    world.run(draw.below(2 * SECOND));

    var victim = hosts.getFirst();
    long length = (claim.leaseSeconds() + 1) * SECOND;
    var way = draw.pick(List.of(Fault.Way.values()));
    if (hasSpareNode && !victim.equals(world.leader())) {
      var affected = new Fault.Who.Numbered(world.hosts().indexOf(victim));
      new Faults(world)
          .strike(
              draw.pick(
                  List.<Fault>of(
                      new Fault.Pause(affected, length),
                      new Fault.Isolate(affected, way, length),
                      new Fault.HangingDisk(affected, length),
                      new Fault.Crash(
                          affected, 0, SimulatedDisk.Loss.NOTHING, draw.below(length)))));
    } else {
      client.network().silence(victim, way, length);
    }
    world.run(length);
    check(isHeld, "K2", "a client has lost its lease, although only node %s has failed", victim);
    world.coverage().record("lease kept beside a failed node");
  }

  /// Takes all nodes down for a while, and checks that the client works again within two seconds
  /// after they serve again (K6).
  private void returnsWithTheCluster() {
    var client = new SimulatedClient(world, caller, draw.split(), intact);
    watch(client);
    world.runUntil(() -> isWatching, STEP, PATIENCE);
    intact.forEach(host -> host.crash(SimulatedDisk.Loss.NOTHING));
    KeyValueCalls.range(client.core().begin(View.DEFAULT).endless(), READ)
        .handle(found -> hasRead = true, why -> {});
    world.run((long) draw.magnitude(SECOND, 100 * SECOND));
    intact.forEach(SimulatedHost::start);

    var serving = new TreeSet<Long>();
    for (long waited = 0; serving.size() < intact.size(); waited += STEP) {
      check(waited < PATIENCE, "C16", "the cluster does not serve after a restart of all nodes");
      intact.forEach(host -> caller.call(host, "KV/Range", READ, found -> serving.add(host.id())));
      world.run(STEP);
    }
    world.runUntil(() -> hasRead && isWatching, STEP, RECOVERY);
    check(hasRead, "K6", "the cluster serves again, but a client's read waits");
    check(isWatching, "K6", "the cluster serves again, but a client's watch does not");
    world.coverage().record("client back after an outage");
  }

  private void watch(SimulatedClient client) {
    var create = WatchCreateRequest.newBuilder().setKey(READ.getKey()).build();
    ResumingWatch.begin(
        client.core().begin(View.DEFAULT),
        create,
        new ResumingWatch.Listener() {
          @Override
          public void onBegin(long revision) {
            isWatching = true;
          }

          @Override
          public Promise<Done> onEvents(List<io.quorate.api.mvcc.Event> events) {
            return Promise.done();
          }

          @Override
          public void onInterruption(CallError why) {
            isWatching = false;
          }

          @Override
          public void onEnd(CallError why, long oldest) {
            if (oldest > 0) {
              // the watch is opened again, because an automatic compaction has removed events that
              // it had not received
              watch(client);
              return;
            }
            throw new ViolationException("K6", "a watch ends: " + why);
          }
        });
  }
}
