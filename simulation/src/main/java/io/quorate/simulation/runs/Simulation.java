package io.quorate.simulation.runs;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.era.ClusterChecker;
import io.quorate.simulation.faults.BorderFaults;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.faults.Faults;
import io.quorate.simulation.faults.Planned;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.machines.Digest;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.runs.Plan.Part;
import io.quorate.simulation.runs.Report.Violation;
import io.quorate.simulation.trials.Accounts;
import io.quorate.simulation.trials.DistanceTrial;
import io.quorate.simulation.trials.FullDiskTrial;
import io.quorate.simulation.trials.OutageTrial;
import io.quorate.simulation.trials.RecoveryTrial;
import io.quorate.simulation.trials.RestoreTrial;
import io.quorate.simulation.trials.SicknessTrial;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.workloads.admins.AdminWorkload;
import io.quorate.simulation.workloads.archive.ArchiveWorkload;
import io.quorate.simulation.workloads.keys.KeyWorkload;
import io.quorate.simulation.workloads.machines.MachineWorkload;
import io.quorate.simulation.workloads.transactions.TransactionWorkload;
import io.quorate.simulation.workloads.users.UserWorkload;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import io.quorate.simulation.zookeeper.TreeWorkload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One run: a cluster and its clients in virtual time, first with the faults of its seed, then
/// healed. The same plan always gives the same run.
///
/// Safety is checked at every step. After the faults, all changes must finish (N5). Each group must
/// have a leader within four election timeouts, answer every call, and reach equal states (C16).
public final class Simulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// Interval at which the run checks whether a phase after the faults can end.
  private static final long STEP = SECOND / 20;

  /// Maximum time after the faults for long repairs, such as snapshots.
  private static final long REPAIR = 12 * SECOND;

  /// Selects which checks a run performs.
  public enum Checks {
    /// Checks all invariants at every step, the client history, and the final state.
    ALL,
    /// Checks only the client history and the final state, which do not depend on the protocol. In
    /// this mode, the seed draws no changes of members or protocols.
    HISTORY
  }

  private final Plan plan;
  private final Mix mix;
  private final boolean hasOwnTrials;
  private final SimulatedCluster cluster;
  private final World world;
  private final List<Planned> faults;
  private final Faults striking;
  private final BorderFaults borders;
  private final List<Workload> workloads = new ArrayList<>();

  /// The operator who changes members and protocols, or null in a run without such changes.
  private final @Nullable Operator operator;

  /// The administrators who use the Java client, or null in a run without them.
  private final @Nullable AdminWorkload admins;

  /// Sets up a run.
  ///
  /// @param machine a user's machine that is the only workload, or null if the seed draws the
  ///   workloads
  private Simulation(
      Plan plan, Trace trace, Checks checks, @Nullable MachineHistory<?, ?, ?> machine) {
    this.plan = plan;
    this.hasOwnTrials = checks == Checks.ALL && machine == null && plan.profile() != Profile.CALM;
    var draw = new Draw(plan.seed());
    mix = new Mix(plan, draw.split(), checks == Checks.ALL, machine != null);
    cluster =
        new SimulatedCluster(
            draw.below(Long.MAX_VALUE), mix.settings, new SimulatedStores(), mix.spares, trace);
    world = cluster.world;
    if (checks == Checks.HISTORY) {
      world.replaceChecker(Checker.NONE);
    }
    if (mix.placing != null) {
      cluster.useZones(mix.placing.deadAfter());
    }
    faults = drawFaults(draw.split());
    striking = new Faults(world);
    borders = new BorderFaults(world, striking, draw.split());
    operator =
        mix.parts.contains(Part.CHANGES) ? new Operator(cluster, draw.split(), mix.habits) : null;
    addWorkloads(draw);
    var ofAdmins = new Draw(plan.seed() * 43).split();
    boolean hasAdmins =
        (operator != null || mix.parts.contains(Part.USERS)) && ofAdmins.chance(0.5);
    admins = hasAdmins ? new AdminWorkload(cluster, ofAdmins, operator == null) : null;
    if (admins != null) {
      workloads.add(admins);
    }
    if (mix.parts.contains(Part.MACHINES)) {
      MachineHistory<?, ?, ?> history =
          machine != null ? machine : new MachineHistory<>(Digest.SUBJECT);
      workloads.add(MachineWorkload.of(cluster, draw.split(), history));
    }
    if (mix.parts.contains(Part.TREES)) {
      workloads.add(new TreeWorkload(cluster, draw.split(), hasSoundClocks()));
    }
    if (mix.parts.contains(Part.ARCHIVE)) {
      boolean hasBank = mix.parts.contains(Part.TRANSACTIONS);
      workloads.add(
          new ArchiveWorkload(
              cluster, draw.split(), hasBank ? TransactionWorkload::checkArchived : _ -> {}));
    }
  }

  private boolean hasSoundClocks() {
    return kept().stream().noneMatch(each -> each.fault() instanceof Fault.ClockJump);
  }

  private List<Planned> drawFaults(Draw draw) {
    var profile = plan.profile();
    int hosts = world.hosts().size();
    long from = mix.calm();
    long until = from + plan.faults();
    boolean trustsClocks = mix.habits.leases() || mix.habits.localReads();
    var all = new ArrayList<>(profile.draw(draw, hosts, mix.mayLose, trustsClocks, from, until));
    if (mix.habits.localReads()) {
      all.replaceAll(LocalReading::withinAssumption);
    }
    if (mix.placing != null) {
      all.addAll(profile.drawZoneLosses(draw, cluster.hostsByZone(), from, until));
      all.sort(Comparator.comparingLong(Planned::time));
    }
    return all;
  }

  /// Adds the workloads of keys, transactions and users. A workload that has the cluster to itself
  /// is made heavier.
  private void addWorkloads(Draw draw) {
    boolean isAlone = mix.parts.size() + (mix.groupOfKeys == null ? 0 : 1) == 1;
    if (mix.groupOfKeys != null) {
      long gap = (long) (draw.magnitude(isAlone ? 0.5 : 5, 50) * MILLISECOND);

      boolean hasFullDisks =
          kept().stream()
              .map(Planned::fault)
              .anyMatch(
                  fault -> fault instanceof Fault.CrowdedDisk || fault instanceof Fault.FullDisk);
      workloads.add(
          new KeyWorkload(
              cluster,
              mix.groupOfKeys,
              draw.split(),
              gap,
              plan.faults(),
              hasSoundClocks(),
              hasFullDisks));
    }
    if (mix.parts.contains(Part.TRANSACTIONS)) {
      int clients = !isAlone ? 3 : draw.chance(0.25) ? 24 : 8;
      workloads.add(new TransactionWorkload(cluster, draw.split(), clients));
    }
    if (mix.parts.contains(Part.USERS)) {
      workloads.add(new UserWorkload(cluster, draw.split(), isAlone ? 3 : 1));
    }
  }

  /// All faults that a plan draws, including omitted ones. The faults of [BorderFaults] are not
  /// drawn in advance, so they cannot be omitted.
  public static List<String> faults(Plan plan) {
    return new Simulation(plan, Trace.NONE, Checks.ALL, null)
        .faults.stream().map(Planned::toString).toList();
  }

  private List<Planned> kept() {
    return IntStream.range(0, faults.size()).filter(plan.kept()).mapToObj(faults::get).toList();
  }

  public static Report run(Plan plan, Trace trace) {
    return run(plan, trace, Checks.ALL);
  }

  public static Report run(Plan plan, Trace trace, Checks checks) {
    return new Simulation(plan, trace, checks, null).run();
  }

  /// Runs the copies of a user's machine, and no other workload.
  public static Report run(Plan plan, MachineHistory<?, ?, ?> machine) {
    return new Simulation(plan, Trace.NONE, Checks.ALL, machine).run();
  }

  private Report run() {
    try {
      found();
      runWithFaults();
      recover();
      finish();
      return report(null);
    } catch (ViolationException e) {
      return report(violation(e.invariant(), e));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      // A node stopped with an error although no fault justifies it.
      return report(violation("stop", e));
    }
  }

  private void found() {
    world.trace().line(() -> "the seed draws " + mix);
    if (mix.regions == null) {
      world.network().apart(mix.distance);
    } else {
      mix.regions.spread(world);
    }
    slowDisks();
    cluster.found(mix.protocols, mix.placing == null ? new TreeMap<>() : mix.placing.replicas());
    world.focusOn(cluster.numberOf(mix.focus));
    if (mix.habits.localReads()) {
      LocalReading.begin(cluster, new Draw(plan.seed() * 41).split());
    }
    workloads.forEach(Workload::prepare);
    check(world.timeline().now() <= mix.calm(), "C16", "a new cluster is too slow");
    world.run(mix.calm() - world.timeline().now());
  }

  /// Makes disks slow for the whole run, also after the healing.
  private void slowDisks() {
    if (mix.flush > 0) {
      var speed = new SimulatedHost.Speed(mix.flush, SimulatedHost.Speed.USUAL.work(), 0);
      world.hosts().forEach(host -> host.begin(speed));
    }
  }

  private void runWithFaults() {
    long healed = mix.calm() + plan.faults();
    striking.plan(kept());
    striking.healAt(healed);
    world.timeline().at(healed, this::slowDisks);
    workloads.forEach(workload -> workload.begin(healed));
    if (operator != null) {
      operator.begin(healed);
      if (plan.profile() != Profile.CALM) {
        borders.begin(healed);
      }
    }
    world.run(plan.faults());
  }

  private void recover() {
    awaitChanges();
    world.keepLeaders();
    if (cluster.groups().size() > 1) {
      // The run waits for all groups to start, because a node may be unable to open the other
      // groups until `default` has a leader.
      world.runUntil(cluster::hasBegunEverywhere, STEP, Profile.LEADER_WITHIN + SECOND);
    }
    var awaitedImage = new TreeSet<Integer>();
    for (long left = Profile.LEADER_WITHIN; left > 0; left -= STEP) {
      world.run(Math.min(left, STEP));
      cluster.groups().stream()
          .map(cluster::numberOf)
          .filter(this::awaitsImage)
          .forEach(awaitedImage::add);
    }
    for (int number : awaitedImage) {
      world.runUntil(() -> world.leaderOf(number) != null, STEP, REPAIR);
    }
    checkLeaders("four election timeouts after the faults");
    world.keepLeaders(); // repeated for the nodes that have started only now
    world.runUntil(() -> cluster.isCaughtUp() && cluster.isFit(), STEP, REPAIR);
  }

  private void finish() {
    var terms = cluster.checker.highestTerms();
    workloads.forEach(Workload::finish);
    awaitChanges(); // waits again, because a late command of the operator may have taken effect
    checkTermsStay(terms);
    checkLeaders("at the end");
    cluster.checkEqual();
    if (mix.placing != null) {
      cluster.checkAtRest(mix.placing.restNanos());
    }
    Accounts.checkSums(cluster);
    workloads.forEach(Workload::runTrial);
    if (hasOwnTrials) {
      runTrials();
    }
    Accounts.checkBalance(cluster);
  }

  /// Runs the trials, which are extra scenarios after the main run. Each takes as long as the fault
  /// phase, so only some seeds draw one.
  private void runTrials() {
    var draw = new Draw(~plan.seed()).split().split().split();
    if (draw.chance(0.1)) {
      Accounts.checkDeadSpace(cluster);
    }
    if (draw.chance(0.15)) {
      new OutageTrial(cluster, draw.split()).run();
    }
    if (mix.placing != null && draw.chance(0.4)) {
      new RecoveryTrial(cluster, draw.split(), mix.regions != null).run();
    } else if (draw.chance(0.08)) {
      new FullDiskTrial(cluster).run(draw.split());
    }
    if (mix.regions != null && draw.chance(0.1)) {
      world.coverage().record("trial of distances");
      DistanceTrial.run(draw.split(), plan.protocol(), mix.regions);
    }
    if (draw.chance(0.03)) {
      world.coverage().record("trial of a sick node");
      SicknessTrial.run(draw.split(), plan.protocol());
    }
    if (draw.chance(0.05)) {
      world.coverage().record("trial of restores");
      RestoreTrial.run(draw.split(), plan.protocol());
    }
  }

  private void awaitChanges() {
    if (admins != null) {
      admins.awaitEnd();
    }
    if (operator != null) {
      operator.awaitChanges();
    }
  }

  /// Whether a group has no leader because a distant voter is still installing a snapshot. Zab has
  /// no leader before a quorum has its history, and a proposer of Multi-Paxos does not lead before
  /// it has caught up. Each piece of a snapshot takes a round trip, so no number of election
  /// timeouts bounds that wait if the nodes are far apart.
  private boolean awaitsImage(int number) {
    return mix.distance > 0
        && world.leaderOf(number) == null
        && world.hosts().stream()
            .filter(host -> World.hasBegun(host, number))
            .map(host -> requireNonNull(requireNonNull(host.node()).table().get(number)).replica())
            .filter(replica -> replica.era().voters().contains(replica.id()))
            .anyMatch(
                replica -> replica.isInstalling() && !replica.era().protocol().equals("raft"));
  }

  private void checkLeaders(String when) {
    for (var group : cluster.groups()) {
      var leader = world.leaderOf(cluster.numberOf(group));
      check(leader != null, "C16", "group %s has no leader %s", group, when);
    }
  }

  private void checkTermsStay(Map<Integer, ClusterChecker.Term> before) {
    cluster
        .checker
        .highestTerms()
        .forEach((group, now) -> {
          var then = before.get(group);
          check(
              then == null || then.era() != now.era() || then.equals(now),
              "C16",
              "the terms of group %s grow from %s to %s without faults",
              group,
              then,
              now);
        });
  }

  private Violation violation(String invariant, Throwable e) {
    return new Violation(
        invariant,
        String.valueOf(e.getMessage()),
        world.timeline().now(),
        mix + world.describe(),
        e);
  }

  private Report report(@Nullable Violation violation) {
    var coverage = new TreeMap<>(world.coverage().counts());
    cluster.checker.coverage().forEach((what, times) -> coverage.merge(what, times, Integer::sum));
    if (cluster.machines.migratedReplicas() > 0) {
      coverage.put("group migrated to a separate engine", cluster.machines.migratedReplicas());
    }
    return new Report(
        plan,
        violation,
        world.timeline().happened(),
        world.timeline().now(),
        new TreeMap<>(striking.struck()),
        coverage,
        cluster.checker.leaderships(),
        world.starts(),
        cluster.checker.decided(),
        workloads.stream()
            .map(Workload::counts)
            .reduce(Workload.Counts.NONE, Workload.Counts::plus));
  }
}
