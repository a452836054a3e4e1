package io.quorate.simulation.workloads.keys;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.history.AlarmHistory;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.RegisterOp;
import io.quorate.simulation.history.RegisterSearch;
import io.quorate.simulation.history.RevisionCheck;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import io.quorate.store.KvStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A workload that uses keys, leases, sessions, watches, alarms and the Java client's locks in one
/// group. Its checks must account for each revision, so no other workload may write to this group.
public final class KeyWorkload implements Workload {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final long STEP = SECOND / 20;

  /// The typical interval between lease requests. It gives a few renewals within each TTL.
  private static final long LEASE_GAP = 100 * MILLISECOND;

  /// The typical interval between two requests of the clients that use sessions.
  private static final long SESSION_GAP = 40 * MILLISECOND;

  /// The typical interval between two calls of the programs that use the Java client.
  private static final long PROGRAM_GAP = 40 * MILLISECOND;

  /// The typical interval between two requests that concern alarms.
  private static final long ALARM_GAP = 400 * MILLISECOND;

  /// Duration of the final client phase on the healed cluster.
  private static final long EPILOGUE = SECOND;

  /// The bounds of the storage quota in bytes. The clients reach the quota in the fault phase, but
  /// not in the final phase.
  private static final double LEAST_QUOTA = 60_000;

  private static final double MOST_QUOTA = 250_000;

  /// The time for which the workload waits for outstanding answers. It is longer than any request
  /// timeout.
  private static final long ANSWERS = 25 * SECOND;

  /// Time for the last locks to be passed on, and for the lease of a forgotten session to expire.
  private static final long LAST_LEASE = 120 * SECOND;

  /// The limits of the linearizability search: the number of calls per key, and the number of
  /// choices that it tries.
  private static final int SEARCHED = 2_000;

  private static final int SEARCH_STEPS = 100_000;

  private final SimulatedCluster cluster;
  private final World world;
  private final String group;
  private final long gap;
  private final boolean nodesCompact;
  private final KvHistory history = new KvHistory();
  private final WatchHistory watched = new WatchHistory();
  private final AlarmHistory alarms;
  private final KvClients clients;
  private final LeaseClients leases;
  private final SessionClients sessions;
  private final ClientPrograms programs;

  /// The watching clients, or null if the run has none.
  private final @Nullable KvWatchers watchers;

  /// The clients that raise alarms, or null if the run has none.
  private final @Nullable AlarmClients alarmClients;

  private int searched;
  private int undecided;

  /// Creates the workload, and sets the quota, the corruption check and the automatic compaction of
  /// the nodes.
  ///
  /// @param gap the typical interval of requests for keys, in nanoseconds
  /// @param length the duration of the calls in nanoseconds
  /// @param hasSoundClocks whether no clock of a node jumps
  public KeyWorkload(
      SimulatedCluster cluster,
      String group,
      Draw draw,
      long gap,
      long length,
      boolean hasSoundClocks,
      boolean hasFullDisks) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.group = group;
    this.gap = gap;
    var caller = cluster.root.in(group);
    var requests = new KvRequests(draw.split(), (double) length / gap);
    clients = new KvClients(world, caller, draw.split(), history, requests, watched);
    leases = new LeaseClients(world, caller, draw.split(), history);
    sessions = new SessionClients(world, caller, draw.split(), history);
    watchers = draw.chance(0.6) ? new KvWatchers(world, caller, draw.split(), watched) : null;
    programs =
        new ClientPrograms(
            world,
            caller,
            draw.split(),
            history,
            watchers == null ? null : watched,
            hasSoundClocks);
    boolean hasAlarms = draw.chance(0.3);
    boolean hasQuota = hasAlarms && draw.chance(0.5);
    alarms = new AlarmHistory(hasQuota);
    if (hasFullDisks) {
      alarms.expectFullDisks();
    }
    alarmClients =
        hasAlarms ? new AlarmClients(world, caller, clients, draw.split(), alarms) : null;
    nodesCompact = !hasQuota && draw.chance(0.2);
    if (hasQuota) {
      clients.neverCompact();
      cluster.machines.quota((long) draw.magnitude(LEAST_QUOTA, MOST_QUOTA));
    } else if (nodesCompact) {
      clients.neverCompact();
      watched.allowAnyCompaction();
      cluster.machines.compactAfter((long) (draw.magnitude(0.3, 5) * SECOND));
    }
    if (draw.chance(0.3)) {
      // The corruption check needs no assertion here. If it found a difference, it would raise an
      // alarm that no client has raised, and the run would fail because a write is refused without
      // a known alarm (A2).
      cluster.machines.checkCorruption(draw.delay(SECOND / 2));
    }
  }

  @Override
  public void begin(long until) {
    new CompactedDeletes(world, history, watched).follow(cluster, group);
    long now = world.timeline().now();
    clients.begin(gap, now, until - SECOND);
    leases.begin(LEASE_GAP, now, until - SECOND);
    sessions.begin(SESSION_GAP, now, until - SECOND);
    programs.begin(PROGRAM_GAP, now, until + Profile.LEADER_WITHIN);
    if (alarmClients != null) {
      alarmClients.begin(ALARM_GAP, now, until - SECOND);
    }
    world.timeline().at(until, clients::stopRetries);
    if (watchers != null) {
      watchers.begin();
      world.timeline().at(until, watchers::calmDown);
    }
  }

  @Override
  public void finish() {
    endAlarms();
    long sound = world.timeline().now();
    clients.begin(5 * MILLISECOND, sound, sound + EPILOGUE);
    world.run(EPILOGUE);
    awaitAnswers();
    world.runUntil(() -> leftLeases().isEmpty() && programs.areOver(), STEP, LAST_LEASE);
    alarms.checkNoRefusalSince(sound, history);
    clients.readAll();
    sessions.readAll();
    programs.readAll();
    awaitAnswers();
    world.run(SECOND);
    check(clients.open() == 0, "C16", "%d calls have no response", clients.open());
    checkWatchersComplete();
    verifyHistory();
    programs.verify();
    check(leftLeases().isEmpty(), "L6", "the leases %s are left", leftLeases());
    if (nodesCompact && alarmClients == null && stores().getFirst().compacted() > 0) {
      world.coverage().record("automatic compaction");
    }
  }

  private void awaitAnswers() {
    world.runUntil(() -> clients.open() == 0, STEP, ANSWERS);
  }

  private List<KvStore> stores() {
    return cluster.stores(group);
  }

  private List<Long> leftLeases() {
    return stores().stream().flatMap(store -> store.leases().ttls().keySet().stream()).toList();
  }

  /// Ends all alarms as an operator would: first disarms the alarms that block all writes, then
  /// frees space, then disarms the remaining alarms.
  private void endAlarms() {
    if (alarmClients == null) {
      return;
    }
    awaitAnswers(); // waits for open calls first, so that no late request fills the storage again
    var host = cluster.serving().host;
    alarmClients.endAll(host);
    world.run(SECOND);
    alarmClients.compact(host);
    world.run(SECOND);
    alarmClients.defragmentAll();
    world.run(SECOND);
    alarmClients.endAll(host);
    world.run(SECOND);
  }

  /// Checks that every watcher has seen all events.
  private void checkWatchersComplete() {
    if (watchers != null) {
      long revision = stores().stream().mapToLong(KvStore::revision).max().orElseThrow();
      for (long waited = 0; watchers.isAnyBehind(revision); waited += SECOND) {
        check(waited < ANSWERS, "W5", "a watcher has not seen revision %d", revision);
        watchers.askForProgress();
        world.run(SECOND);
      }
    }
  }

  /// Verifies the client history with two independent checkers.
  private void verifyHistory() {
    watched.verify();
    alarms.verify(history, watched);
    RevisionCheck.verify(history, watched, world.coverage());
    for (var key : clients.singleKeys()) {
      var ops = RegisterOp.on(key, history.calls());
      if (ops == null) {
        throw new IllegalStateException("key " + key + " was written with others");
      }
      switch (RegisterSearch.search(ops, SEARCHED, SEARCH_STEPS)) {
        case POSSIBLE -> searched++;
        case UNDECIDED -> undecided++;
        case IMPOSSIBLE ->
            throw new ViolationException(
                "C7", "the calls of key %s are not linearizable".formatted(key));
      }
    }
  }

  @Override
  public void runTrial() {
    programs.runTrial(cluster.members(), cluster.hasSpareNode());
  }

  @Override
  public Counts counts() {
    return new Counts(history.answeredCount(), history.unknownCount(), searched, undecided);
  }
}
