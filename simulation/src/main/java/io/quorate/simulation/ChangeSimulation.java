package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import io.quorate.node.Protocols;
import io.quorate.simulation.Simulation.Plan;
import io.quorate.simulation.Simulation.Report;
import io.quorate.simulation.Simulation.Violation;
import io.quorate.simulation.watch.ViolationException;
import io.quorate.store.request.Outcome;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A run in which an operator changes the members, protocols and options of three groups while
/// clients use them: first with the faults of its seed, then healed. Afterwards all changes must
/// finish by themselves (N5), and the history of the clients must be correct.
///
/// The protocol of the plan is the one with which `default` begins.
public final class ChangeSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// Time before the first fault, for the groups to begin.
  private static final long CALM = 5 * SECOND;

  /// After this time without faults, no change may be left.
  private static final long REPAIR = 60 * SECOND;

  private final Plan plan;
  private final int nodes;
  private final ChangingCluster cluster;
  private final World<Outcome> world;
  private final List<String> protocols;
  private final List<Planned> faults;
  private final Faults<Outcome> striking;
  private final BorderFaults borders;
  private final Operator operator;
  private final ChangeLoad load;

  private ChangeSimulation(Plan plan, Trace trace) {
    this.plan = plan;
    var draw = new Draw(plan.seed());
    int drawn = draw.chance(0.6) ? 3 : draw.chance(0.5) ? 5 : 1;
    nodes = plan.nodes() == 0 ? drawn : plan.nodes();
    var habits = new Operator.Habits(draw.chance(0.25), draw.chance(0.25), draw.chance(0.2));
    var settings =
        World.Settings.of(nodes, plan.protocol())
            .keeping((long) draw.magnitude(100, 30_000), (long) draw.magnitude(500, 8_000));
    int spares = nodes == 1 ? 3 : nodes < 5 ? 2 : 1;
    cluster =
        new ChangingCluster(draw.below(Long.MAX_VALUE), settings, spares, habits.autoJoin(), trace);
    world = cluster.world;
    world.network().apart(draw.chance(0.15) ? (long) (draw.magnitude(1, 20) * MILLISECOND) : 0);
    protocols = List.of(draw.pick(Protocols.names()), draw.pick(Protocols.names()));
    // The operator loses the disks, because only it knows which ones the cluster can spare.
    faults =
        plan
            .profile()
            .draw(draw.split(), nodes + spares, 0, habits.leases(), CALM, CALM + plan.faults())
            .stream()
            .filter(each -> Simulation.mayStrike(each.fault(), habits.leases()))
            .toList();
    striking = new Faults<>(world);
    operator = new Operator(cluster, draw.split(), habits);
    boolean hasSoundClocks =
        faults.stream().noneMatch(each -> each.fault() instanceof Fault.ClockJump);
    load =
        draw.chance(0.5)
            ? new ChangeLoad.Transactions(cluster, draw.split())
            : new ChangeLoad.Keys(cluster, draw.split(), plan.faults(), hasSoundClocks);
    borders = new BorderFaults(world, striking, draw.split());
  }

  /// All faults that a plan draws, including omitted ones. Those of [BorderFaults] are not drawn in
  /// advance, so they cannot be omitted.
  public static List<String> faults(Plan plan) {
    return new ChangeSimulation(plan, Trace.NONE).faults.stream().map(Planned::toString).toList();
  }

  public static Report run(Plan plan, Trace trace) {
    return new ChangeSimulation(plan, trace).run();
  }

  private Report run() {
    try {
      runPhases();
      return report(null);
    } catch (ViolationException e) {
      return report(violation(e.invariant(), e));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      return report(violation("stop", e));
    }
  }

  private void runPhases() {
    long healed = CALM + plan.faults();
    cluster.found(protocols);
    load.begin(healed);
    world.run(Math.max(0, CALM - world.timeline().now()));
    striking.plan(
        IntStream.range(0, faults.size()).filter(plan.kept()).mapToObj(faults::get).toList());
    striking.healAt(healed);
    if (plan.profile() != Profile.CALM) {
      borders.begin(healed);
    }
    operator.begin(healed);
    world.run(healed - world.timeline().now());
    awaitChanges();
    load.verify();
    awaitChanges(); // a late command may have taken effect
    cluster.checkEqual();
  }

  /// N5: all changes finish, and every member reports that.
  private void awaitChanges() {
    long end = world.timeline().now() + REPAIR;
    var unfinished = "";
    do {
      check(
          world.timeline().now() < end,
          "N5",
          "a change does not finish: %s; %s",
          unfinished,
          operator);
      world.run(SECOND / 2);
      unfinished = operator.isIdle() ? cluster.unfinished() : "the operator is busy";
    } while (!unfinished.isEmpty());
  }

  private Violation violation(String invariant, Throwable e) {
    return new Violation(
        invariant, String.valueOf(e.getMessage()), world.timeline().now(), world.describe(), e);
  }

  private Report report(@Nullable Violation violation) {
    var coverage = new TreeMap<>(world.coverage().counts());
    cluster.watch.coverage().forEach((what, times) -> coverage.merge(what, times, Integer::sum));
    return new Report(
        plan,
        nodes,
        violation,
        world.timeline().happened(),
        world.timeline().now(),
        new TreeMap<>(striking.struck()),
        coverage,
        cluster.watch.leaderships(),
        world.starts(),
        cluster.watch.decided(),
        load.answered(),
        0,
        0,
        0);
  }
}
