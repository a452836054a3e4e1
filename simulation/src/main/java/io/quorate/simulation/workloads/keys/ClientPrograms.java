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

  /// The share of runs with such programs. With them, a run takes longer.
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

  /// The keys on leases that exist at the end.
  private final Set<String> remaining = new TreeSet<>();

  /// @param others the history of the other clients, which must allow for the writes of these
  ///   programs
  /// @param watched null in a run without watches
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

  /// No program closes before all have got their locks, so a forgotten key blocks them for good.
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

  /// Runs a [ClientTrial] on the healed cluster. The run's histories must be verified before.
  void runTrial(List<SimulatedHost> intact, boolean hasSpareNode) {
    if (areUsed) {
      new ClientTrial(world, caller, draw.split(), intact).run(hasSpareNode);
    }
  }
}
