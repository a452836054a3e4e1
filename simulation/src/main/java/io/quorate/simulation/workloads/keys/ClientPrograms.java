package io.quorate.simulation.workloads.keys;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.RangeResponse;
import io.quorate.base.Bytes;
import io.quorate.client.core.Loop;
import io.quorate.simulation.history.ClientWrites;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The [ClientProgram]s of a run, and what they have left in the store at its end.
final class ClientPrograms {
  private static final int PROGRAMS = 3;

  /// The share of runs that have [ClientProgram]s. It is limited because the programs make a run
  /// take longer.
  private static final double SHARE = 0.3;

  private static final long CHECK_INTERVAL = 50 * Loop.MILLISECOND;

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final KvHistory others;
  private final @Nullable WatchHistory watched;
  private final boolean areUsed;
  private final LockUsers locks;
  private final ClientWrites writes = new ClientWrites();
  private final List<ClientProgram> programs = new ArrayList<>();

  /// The keys of the [ClientProgram]s that have a lease and still exist at the end of the run.
  private final Set<String> remaining = new TreeSet<>();

  /// Draws whether the run has any such programs.
  ///
  /// @param others the history of the other clients, which must allow for the writes of these
  ///   programs
  /// @param watched the history of the watchers, or null in a run without watches
  /// @param hasSoundClocks whether no clock of a node jumps
  ClientPrograms(
      World world,
      Caller caller,
      Draw draw,
      KvHistory others,
      @Nullable WatchHistory watched,
      boolean hasSoundClocks) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.others = others;
    this.watched = watched;
    this.areUsed = draw.chance(SHARE);
    this.locks = new LockUsers(world, draw.split(), hasSoundClocks);
  }

  /// Makes calls between two times, with random intervals around `gap` nanoseconds. Afterwards the
  /// programs still wait for the locks that they have requested.
  void begin(long gap, long from, long until) {
    if (areUsed) {
      world.timeline().repeat(from, until, () -> draw.delay(gap), this::act);
      world.timeline().at(from, () -> supervise(until + Loop.SECOND));
    }
  }

  private List<ClientProgram> running() {
    return programs.stream().filter(each -> !each.isClosing()).toList();
  }

  private void act() {
    var running = running();
    if (running.size() < PROGRAMS) {
      var program = new ClientProgram(world, caller, draw.split(), others, locks, writes);
      programs.add(program);
      if (watched != null && draw.chance(0.4)) {
        program.watch(watched);
      }
      return;
    }
    var program = draw.pick(running);
    if (program.client().isPaused()) {
      return;
    } else if (draw.chance(0.005)) {
      program.close();
    } else {
      program.act();
    }
  }

  /// Periodically checks the lock holders, and closes the programs after `until`. No program is
  /// closed before all have got their locks, so a lock key that a client has forgotten to delete
  /// blocks them for good.
  private void supervise(long until) {
    locks.checkHolders();
    if (world.timeline().now() > until && locks.areIdle()) {
      running().forEach(each -> each.client().later(0, each::close));
    } else {
      world.timeline().in(CHECK_INTERVAL, () -> supervise(until));
    }
  }

  /// Reads the keys of the programs at every node.
  void readAll() {
    for (var host : world.hosts()) {
      caller.call(host, "KV/Range", ClientProgram.NAMESPACE.range().build(), this::onRead);
    }
  }

  private void onRead(Bytes response) {
    var versions = new TreeMap<String, Long>();
    try {
      for (var found : RangeResponse.parseFrom(response.asByteBuffer()).getKvsList()) {
        var key = found.getKey().substring(ClientProgram.NAMESPACE.key().size()).toStringUtf8();
        versions.put(key, found.getVersion());
        writes.verifyRevision(key, found.getModRevision());
        if (found.getLease() != 0) {
          remaining.add(key);
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
    writes.verify(versions);
  }

  boolean areOver() {
    return programs.stream().allMatch(ClientProgram::isOver);
  }

  void verify() {
    locks.verify(List.copyOf(remaining));
  }

  /// Runs a [ClientTrial] on the healed cluster. The run's histories must have been verified before
  /// this call.
  void runTrial(List<SimulatedHost> intact, boolean hasSpareNode) {
    if (areUsed) {
      new ClientTrial(world, caller, draw.split(), intact).run(hasSpareNode);
    }
  }
}
