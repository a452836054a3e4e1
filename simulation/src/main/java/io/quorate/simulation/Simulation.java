package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import io.quorate.consensus.paxos.MultiPaxos;
import io.quorate.consensus.raft.Raft;
import io.quorate.consensus.zab.Zab;
import io.quorate.node.rpc.Rpc;
import io.quorate.simulation.consensus.ConsensusWatch;
import io.quorate.simulation.history.AlarmHistory;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.RegisterOp;
import io.quorate.simulation.history.RegisterSearch;
import io.quorate.simulation.history.RevisionCheck;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.watch.ViolationException;
import io.quorate.simulation.watch.Watch;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Failure;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// One run: a cluster and its clients in virtual time, first with the faults of its seed, then
/// healed. The same plan always gives the same run.
///
/// Safety is checked at every step. After the faults, the cluster must have a leader within four
/// election timeouts, answer every call, and reach equal states (C16).
public final class Simulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// Time before the first fault, so that the cluster can start.
  private static final long CALM = 2 * SECOND;

  /// Time after the faults until there must be a leader: four election timeouts (C16).
  static final long LEADER_WITHIN = 4 * Self.Timing.DEFAULT.electionNanos();

  /// The name of the tested group in some of the runs.
  private static final String GROUP = "tested";

  /// Interval at which the run checks whether a phase after the faults can end.
  private static final long STEP = SECOND / 20;

  /// Maximum time after the faults for long repairs, such as snapshots.
  private static final long REPAIR = 12 * SECOND;

  /// Longer than the rest of a run.
  private static final long KEEP_LEADERS = 600 * SECOND;

  /// Interval of lease requests: a few renewals within each TTL.
  private static final long LEASE_GAP = 100 * MILLISECOND;

  /// Interval of requests of sessions.
  private static final long SESSION_GAP = 40 * MILLISECOND;

  /// Interval of calls of the Java client.
  private static final long PROGRAM_GAP = 40 * MILLISECOND;

  /// Interval of alarm requests.
  private static final long ALARM_GAP = 400 * MILLISECOND;

  /// Duration of the final client phase on the healed cluster.
  private static final long EPILOGUE = SECOND;

  /// Storage quota in bytes, which clients reach in the fault phase but not in the final phase.
  private static final double LEAST_QUOTA = 60_000;

  /// Message size in bytes if nodes are far apart.
  private static final long FAR_MESSAGE = 200_000;

  private static final double MOST_QUOTA = 250_000;

  /// Longer than any request timeout.
  private static final long ANSWERS = 25 * SECOND;

  /// Time for the last locks to be passed on, and for the lease of a forgotten session to expire.
  private static final long LAST_LEASE = 120 * SECOND;

  /// Limits of the linearizability search: calls per key and number of choices.
  private static final int SEARCHED = 2_000;

  private static final int SEARCH_STEPS = 100_000;

  /// The parameters of a run.
  ///
  /// @param nodes number of nodes; 0: drawn by the seed, usually 3
  /// @param faults duration of the fault phase in nanoseconds
  /// @param kept numbers of the drawn faults that are applied
  public record Plan(
      long seed, Protocol protocol, int nodes, Profile profile, long faults, IntPredicate kept) {
    public static Plan of(long seed, Protocol protocol, Profile profile) {
      return new Plan(seed, protocol, 0, profile, 13 * SECOND, number -> true);
    }

    public Plan keeping(IntPredicate some) {
      return new Plan(seed, protocol, nodes, profile, faults, some);
    }
  }

  /// The checks of a run.
  public enum Checks {
    /// All invariants at every step, the client history, and the final state.
    ALL,
    /// Only the client history and the final state, independent of the protocol.
    HISTORY
  }

  /// The result of a run.
  ///
  /// @param violation null if no invariant was violated
  /// @param faults number of faults by kind
  /// @param coverage important situations that occurred
  /// @param unknown number of writes with unknown outcome
  /// @param searched number of linearizable keys
  /// @param undecided number of keys for which the search was given up
  public record Report(
      Plan plan,
      int nodes,
      @Nullable Violation violation,
      long events,
      long nanos,
      Map<String, Integer> faults,
      Map<String, Integer> coverage,
      int elections,
      int starts,
      long decided,
      int answered,
      int unknown,
      int searched,
      int undecided) {}

  /// @param invariant its id, as docs/testing.md lists it
  /// @param what description of the violation
  /// @param at virtual nanoseconds
  /// @param cluster a line per node
  public record Violation(
      String invariant, String what, long at, String cluster, Throwable cause) {}

  private final Plan plan;
  private final int nodes;

  /// The number of nodes without which the cluster has a quorum.
  private final int mayLose;

  private final List<Planned> faults;
  private final KvMachines machines = new KvMachines();
  private final ConsensusWatch<?> watch;
  private final KvHistory history = new KvHistory();
  private final World.Settings settings;
  private final World<Outcome> world;
  private final Faults<Outcome> striking;
  private final KvClients clients;
  private final LeaseClients leaseClients;
  private final SessionClients sessionClients;
  private final ClientPrograms programs;
  private final WatchHistory watched = new WatchHistory();

  /// Null without watching clients.
  private final @Nullable KvWatchers watchers;

  /// Null without alarms.
  private final @Nullable AlarmClients alarmClients;

  private final AlarmHistory alarms;
  private final long gap;

  /// The permanent one-way delay between nodes in nanoseconds.
  private final long distance;

  /// The typical duration of forced writes in nanoseconds; 0: fast disks.
  private final long flush;

  private long creations;
  private boolean isGroupCreated;
  private int searched;
  private int undecided;

  private Simulation(Plan plan, Trace trace, Checks checks) {
    this.plan = plan;
    this.watch = Watches.of(plan.protocol);
    var draw = new Draw(plan.seed);
    int drawn = draw.chance(0.6) ? 3 : draw.chance(0.7) ? 5 : draw.chance(0.5) ? 1 : 4;
    this.nodes = plan.nodes == 0 ? drawn : plan.nodes;
    var faultDraw = draw.split();
    long worldSeed = draw.below(Long.MAX_VALUE);
    var clientDraw = draw.split();
    var requestDraw = draw.split();
    this.gap = (long) (draw.magnitude(0.5, 50) * MILLISECOND);
    boolean raft = plan.protocol.equals(Raft.PROTOCOL);
    var leases = raft ? leases(draw) : Era.Options.DEFAULT;
    int learners = nodes >= 4 && draw.chance(0.4) ? 1 : 0;
    int voters = nodes - learners;
    // A draw of its own, so that other seeds keep their meaning.
    boolean isDefault = !new Draw(~plan.seed).chance(0.15);
    var drawnOptions = quorums(draw, plan.protocol, voters, leases);
    var options = isDefault ? drawnOptions : Era.Options.DEFAULT;
    int needed = Math.max(options.electing(), options.deciding());
    this.mayLose = Math.min((voters - 1) / 2, needed == 0 ? voters : voters - needed);
    boolean hasLeases = options.leaseMillis() > 0;
    this.faults =
        plan.profile.draw(faultDraw, nodes, mayLose, hasLeases, CALM, CALM + plan.faults).stream()
            .filter(planned -> mayStrike(planned.fault(), hasLeases))
            .toList();
    var placeDraw = draw.split();
    this.distance = sometimes(placeDraw, 100);
    this.flush = sometimes(placeDraw, 50);
    this.settings =
        World.Settings.of(nodes, learners, plan.protocol, options)
            .keeping((long) draw.magnitude(100, 30_000), messageBytes(draw))
            .inGroup(isDefault ? GroupEntry.DEFAULT : GROUP);
    machines.setGroup(settings.group());
    if (!isDefault) {
      watch.setGroup(KvMachines.TESTED_GROUP);
    }
    this.world =
        new World<>(
            worldSeed, settings, machines, checks == Checks.ALL ? watch : new Watch() {}, trace);
    this.striking = new Faults<>(world);
    this.clients =
        new KvClients(
            world,
            machines,
            clientDraw,
            history,
            new KvRequests(requestDraw, (double) plan.faults / gap),
            watched);
    var caller = new Caller(clients::rpcs);
    var watchDraw = draw.split();
    this.watchers =
        watchDraw.chance(0.6) ? new KvWatchers(world, caller, watchDraw, watched) : null;
    this.leaseClients = new LeaseClients(world, caller, draw.split(), history);
    var alarmDraw = draw.split();
    boolean hasAlarms = alarmDraw.chance(0.3);
    boolean hasQuota = hasAlarms && alarmDraw.chance(0.5);
    if (hasQuota) {
      clients.neverCompact();
      machines.quota((long) alarmDraw.magnitude(LEAST_QUOTA, MOST_QUOTA));
    }
    this.alarms = new AlarmHistory(hasQuota);
    this.alarmClients = hasAlarms ? new AlarmClients(world, clients, alarmDraw, alarms) : null;
    if (alarmDraw.chance(0.3)) {
      // It would raise an alarm that no client has raised, which violates A2.
      machines.checkCorruption(draw.delay(SECOND / 2));
    }
    this.sessionClients = new SessionClients(world, caller, draw.split(), history);
    this.programs =
        new ClientPrograms(
            world,
            caller,
            draw.split(),
            history,
            watchers == null ? null : watched,
            kept().stream().noneMatch(each -> each.fault() instanceof Fault.ClockJump));
  }

  private static Era.Options leases(Draw draw) {
    if (!draw.chance(0.3)) {
      return Era.Options.DEFAULT;
    }
    return Era.Options.DEFAULT.withLeases((int) draw.between(200, 1_000), Profile.MAX_DRIFT_PPM);
  }

  /// Draws a duration: 0 in most runs, otherwise log-uniform up to this number of milliseconds.
  private static long sometimes(Draw draw, int most) {
    return draw.chance(0.15) ? (long) (draw.magnitude(1, most) * MILLISECOND) : 0;
  }

  /// The maximum message size, which is very small in a few runs. If nodes are far apart, all
  /// undecided entries must fit, because phase 1 of Multi-Paxos needs a round trip per message.
  private long messageBytes(Draw draw) {
    long drawn = (long) draw.magnitude(200, 8_000);
    return distance > 0 ? FAR_MESSAGE : drawn;
  }

  /// Makes disks slow for the whole run, also after the healing.
  private void slowDisks() {
    if (flush > 0) {
      for (var host : world.hosts()) {
        host.begin(new SimulatedHost.Speed(flush, SimulatedHost.Speed.USUAL.work(), 0));
      }
    }
  }

  /// Draws overlapping quorum sizes, including those that only earlier versions allowed for Raft,
  /// and leaderless reads for Multi-Paxos.
  private static Era.Options quorums(Draw draw, Protocol protocol, int voters, Era.Options leases) {
    int deciding = draw.chance(0.3) ? 1 + draw.below(voters) : 0;
    int electing = deciding == 0 ? 0 : voters - deciding + 1;
    if (electing != 0 && protocol.equals(Zab.PROTOCOL)) {
      electing = Math.max(electing, voters / 2 + 1);
    }
    boolean leaderless = protocol.equals(MultiPaxos.PROTOCOL) && draw.chance(0.3);
    return new Era.Options(
        electing, deciding, leases.leaseMillis(), leases.leaseDriftPpm(), leaderless);
  }

  /// Leases depend on bounded clock drift, so there are no clock jumps in runs with leases.
  static boolean mayStrike(Fault fault, boolean hasLeases) {
    return !hasLeases || !(fault instanceof Fault.ClockJump);
  }

  /// All faults that a plan draws, including omitted ones.
  public static List<String> faults(Plan plan) {
    return new Simulation(plan, Trace.NONE, Checks.ALL)
        .faults.stream().map(Planned::toString).toList();
  }

  public static Report run(Plan plan, Trace trace) {
    return run(plan, trace, Checks.ALL);
  }

  public static Report run(Plan plan, Trace trace, Checks checks) {
    return new Simulation(plan, trace, checks).run();
  }

  private Report run() {
    try {
      runPhases();
      return report(null);
    } catch (ViolationException e) {
      return report(violation(e.invariant(), e));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      // A node stopped with an error although no fault justifies it.
      return report(violation("stop", e));
    }
  }

  private void runPhases() {
    long healed = CALM + plan.faults;
    world.network().apart(distance);
    slowDisks();
    world.startAll();
    striking.plan(kept());
    striking.healAt(healed);
    world.timeline().at(healed, this::slowDisks);
    // Before the first fault, so that the nodes can raise the feature level.
    world.timeline().at(CALM / 2, clients::connectAll);
    if (!settings.isDefault()) {
      world.timeline().at(CALM / 2, this::createGroup);
      // A node opens the group when its services follow the directory of groups.
      world.timeline().repeat(CALM / 2, Long.MAX_VALUE, () -> SECOND / 20, clients::connectAll);
    }
    clients.begin(gap, CALM, healed - SECOND);
    leaseClients.begin(LEASE_GAP, CALM, healed - SECOND);
    sessionClients.begin(SESSION_GAP, CALM, healed - SECOND);
    programs.begin(PROGRAM_GAP, CALM, healed + LEADER_WITHIN);
    if (alarmClients != null) {
      alarmClients.begin(ALARM_GAP, CALM, healed - SECOND);
    }
    if (watchers != null) {
      watchers.begin();
    }
    world.run(healed);
    clients.stopRetries();
    if (watchers != null) {
      watchers.calmDown();
    }
    if (!isGroupPossible()) {
      return;
    }
    keepLeaders();
    if (!settings.isDefault()) {
      // Nodes can only open a new group when the group default has a leader.
      world.runUntil(world::hasBegunEverywhere, STEP, LEADER_WITHIN + SECOND);
    }
    world.run(LEADER_WITHIN);
    check(
        world.leader() != null,
        "C16",
        "there is no leader four election timeouts after the faults");
    keepLeaders(); // also on nodes that had not started before
    world.runUntil(world::isCaughtUp, STEP, REPAIR);
    endAlarms();
    long sound = world.timeline().now();
    long terms = watch.highestTerm();
    clients.begin(5 * MILLISECOND, world.timeline().now(), world.timeline().now() + EPILOGUE);
    world.run(EPILOGUE);
    awaitAnswers();
    world.runUntil(() -> leaseClients.areAllGone(machines) && programs.areOver(), STEP, LAST_LEASE);
    alarms.checkNoRefusalSince(sound, history);
    clients.readAll();
    sessionClients.readAll();
    programs.readAll();
    awaitAnswers();
    world.run(SECOND);
    checkWatchersComplete();
    check(
        watch.highestTerm() == terms,
        "C16",
        "terms grow from %d to %d without faults",
        terms,
        watch.highestTerm());
    checkEnd();
    programs.runTrial(mayLose > world.hosts().stream().filter(SimulatedHost::isLost).count());
  }

  private void awaitAnswers() {
    world.runUntil(() -> clients.open() == 0, STEP, ANSWERS);
  }

  /// Otherwise nodes would hand groups over to each other, which are new terms without a fault.
  private void keepLeaders() {
    for (var host : world.hosts()) {
      var node = host.node();
      if (node != null && node.hasStarted()) {
        host.onLoop(() -> node.keepLeaders(KEEP_LEADERS));
      }
    }
  }

  /// Whether the tested group exists or can be created. Until all nodes have said which feature
  /// level they support, a node whose data are lost prevents that for good.
  private boolean isGroupPossible() {
    return settings.isDefault()
        || isGroupCreated
        || world.hosts().stream().noneMatch(SimulatedHost::isLost);
  }

  /// Asks any node to create the tested group, until one confirms it.
  private void createGroup() {
    var host = world.hosts().get((int) (creations++ % nodes));
    var request =
        CreateGroupRequest.newBuilder().setName(GROUP).setProtocol(plan.protocol.name()).build();
    new Caller(clients::rpcs)
        .call(
            host,
            "quorate.v1.Groups/Create",
            Rpc.Metadata.NONE,
            request,
            new Rpc.Reply() {
              @Override
              public void complete(Bytes response) {
                isGroupCreated = true;
                world.coverage().record("group created");
              }

              @Override
              public void fail(int code, String text) {
                isGroupCreated |= text.equals(Failure.GROUP_EXISTS.text());
              }
            });
    world
        .timeline()
        .in(
            SECOND / 5,
            () -> {
              if (!isGroupCreated) {
                createGroup();
              }
            });
  }

  /// Acts like an operator: first disarms alarms that block all writes, then frees space, then
  /// disarms the others.
  private void endAlarms() {
    var leader = world.leader();
    if (alarmClients == null || leader == null) {
      return;
    }
    awaitAnswers(); // otherwise late requests fill the storage again
    alarmClients.endAll(leader);
    world.run(SECOND);
    alarmClients.compact(leader);
    world.run(SECOND);
    alarmClients.defragmentAll();
    world.run(SECOND);
    alarmClients.endAll(leader);
    world.run(SECOND);
  }

  private List<Planned> kept() {
    var kept = new ArrayList<Planned>();
    for (int number = 0; number < faults.size(); number++) {
      if (plan.kept.test(number)) {
        kept.add(faults.get(number));
      }
    }
    return kept;
  }

  /// Checks that every watcher has seen all events.
  private void checkWatchersComplete() {
    if (watchers == null) {
      return;
    }
    long revision = 0;
    for (var host : world.hosts()) {
      if (!host.isLost()) {
        revision = Math.max(revision, machines.of(host).revision());
      }
    }
    watchers.askForProgress();
    world.run(SECOND);
    check(!watchers.isAnyBehind(revision), "W5", "a watcher has not seen revision %d", revision);
  }

  private void checkEnd() {
    watch.onEnd();
    check(clients.open() == 0, "C16", "%d calls have no response", clients.open());
    check(world.leader() != null, "C16", "there is no leader at the end");
    verify();
    programs.verify();
    leaseClients.verifyAllGone(machines);
    Long digest = null;
    for (var host : world.hosts()) {
      if (host.isLost()) {
        continue;
      }
      check(host.isUp(), "C16", "node %s is down at the end: %s", host, host.failure());
      long its = machines.digest(host);
      check(
          digest == null || digest == its,
          "C16",
          "the final state of node %s differs from that of the others",
          host);
      digest = its;
    }
  }

  /// Verifies the client history with two independent checkers.
  private void verify() {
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

  private Violation violation(String promise, Throwable e) {
    return new Violation(
        promise, String.valueOf(e.getMessage()), world.timeline().now(), world.describe(), e);
  }

  private Report report(@Nullable Violation violation) {
    return new Report(
        plan,
        nodes,
        violation,
        world.timeline().happened(),
        world.timeline().now(),
        new TreeMap<>(striking.struck()),
        coverage(),
        watch.leaderships(),
        world.starts(),
        watch.decidedUpTo(),
        history.answeredCount(),
        history.unknownCount(),
        searched,
        undecided);
  }

  private Map<String, Integer> coverage() {
    var all = new TreeMap<>(world.coverage().counts());
    watch.coverage().counts().forEach((what, times) -> all.merge(what, times, Integer::sum));
    return all;
  }
}
