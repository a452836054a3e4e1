package io.quorate.simulation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Plan.Part;
import io.quorate.simulation.runs.Report;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.scenarios.fixtures.Sweep;
import io.quorate.simulation.world.Trace;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Simulates clusters with the faults of a fixed range of seeds, one per thread.
class SimulationTest {
  private static final long FIRST = 5;
  private static final long FURTHER = 25;

  /// The number of seeds that are run for an optional part of the simulation, such as changes or
  /// transactions.
  private static final int PER_PART = 10;

  private static final long LEAST_CHANGES = 48;

  /// The number of seeds of the sweep, unless `-Dseeds` gives it.
  private static final long SWEPT = 1_700;

  /// A sweep with fewer seeds need not reach all situations.
  private static final long ENOUGH_FOR_COVERAGE = 360;

  /// Maximum number of seeds that look for a rare situation.
  private static final long MOST = 600;

  /// Seeds between two lines of progress.
  private static final int PROGRESS_STEP = 100;

  /// Situations that the runs must reach.
  private static final List<String> MOMENTS =
      List.of(
          "alarm ended",
          "alarm raised by a full node",
          "answer to a second attempt",
          "answered write of a session repeated",
          "automatic compaction",
          "batch decided twice",
          "catch-up",
          "physical compaction",
          "crash in the middle of a journal write",
          "entries learned from a peer",
          "guarded operation refused",
          "image compared",
          "image installed",
          "late write of a session",
          "leader deposed with open reads",
          "client back after an outage",
          "lease kept beside a failed node",
          "lock lost by the client's clock",
          "lock passed on",
          "lock passed on by a node",
          "periodic progress notification",
          "requested progress notification",
          "read lost",
          "read of a compacted revision",
          "refused for the alarm CORRUPT",
          "refused for the alarm NO_SPACE",
          "restart with a torn tail",
          "unknown outcome resolved by a read",
          "watch continued at another node",
          "watch of a slow client",
          "watch of a compacted revision",
          "write of a session cancelled");

  /// Situations that runs with changes must reach.
  private static final List<String> OF_CHANGES =
      List.of(
          "address changed",
          "crash between two eras",
          "disk damaged",
          "disk lost",
          "empty node started without a command",
          "era entered beyond its base",
          "era skipped by an image",
          "group created",
          "group migrated to a separate engine",
          "leader removed",
          "learner promoted",
          "member replaced",
          "node hears that it is removed",
          "node joined",
          "options changed",
          "read answered by a lease",
          "replica deleted",
          "switch from paxos to raft",
          "switch from paxos to zab",
          "switch from raft to paxos",
          "switch from raft to zab",
          "switch from zab to paxos",
          "switch from zab to raft",
          "voters from 1 to 2",
          "voters from 2 to 1",
          "voters from 3 to 2",
          "voters from 3 to 4");

  private static List<String> momentsOf(Protocol protocol) {
    return switch (protocol.name()) {
      case "raft" ->
          List.of(
              "a learner follows",
              "leadership transfer",
              "read answered by a lease",
              "leadership taken over by order",
              "undecided entries replaced");
      case "paxos" ->
          List.of(
              "a learner follows",
              "chosen out of order",
              "promise in several runs",
              "value of an earlier ballot proposed again");
      case "zab" ->
          List.of(
              "DIFF",
              "TRUNC",
              "a learner follows",
              "catch-up instead of SNAP",
              "discovery failed",
              "epoch accepted for another leader",
              "leadership transferred",
              "leader steps down without answers",
              "link reopened");
      default -> List.of();
    };
  }

  static List<Protocol> protocols() {
    return Protocols.names().stream().map(Protocols::named).toList();
  }

  /// The totals of all runs.
  private static final class Totals {
    final Map<String, Integer> coverage = new TreeMap<>();
    final Map<String, Integer> faults = new TreeMap<>();
    long seeds;
    long events;
    long answered;
    long unknown;
    long searched;
    long undecided;

    /// Whether the runs reached all situations and faults.
    synchronized boolean isComplete(Protocol protocol) {
      return coverage.keySet().containsAll(MOMENTS)
          && coverage.keySet().containsAll(momentsOf(protocol))
          && faults.keySet().containsAll(Fault.kinds());
    }

    synchronized void add(Report report) {
      report.coverage().forEach((what, times) -> coverage.merge(what, times, Integer::sum));
      report.faults().forEach((what, times) -> faults.merge(what, times, Integer::sum));
      seeds++;
      events += report.events();
      answered += report.calls().answered();
      unknown += report.calls().unknown();
      searched += report.calls().searched();
      undecided += report.calls().undecided();
    }
  }

  private static Report run(Protocol protocol, long seed) {
    return Simulation.run(Plan.of(seed, protocol), Trace.NONE);
  }

  private static void keepsPromises(Report report) {
    var violation = report.violation();
    if (violation != null) {
      long seed = report.plan().seed();
      throw new AssertionError(
          "./quorate sim --protocol %s --seed %d %s breaks %s at %.3f s: %s%n%s"
              .formatted(
                  report.plan().protocol().name(),
                  seed,
                  report.plan().required().stream().map(Part::option).collect(joining(" ")),
                  violation.invariant(),
                  violation.at() / 1e9,
                  violation.what(),
                  violation.cluster()),
          violation.cause());
    }
  }

  @ParameterizedTest
  @MethodSource("protocols")
  void firstSeeds(Protocol protocol) {
    Sweep.run(0, FIRST, seed -> keepsPromises(run(protocol, seed)));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("protocols")
  void furtherSeeds(Protocol protocol) {
    Sweep.run(FIRST, FURTHER, seed -> keepsPromises(run(protocol, seed)));
  }

  @Tag("slow")
  @Test
  void operatorGivesNoCommandAfterItsChangesHaveFinished() {
    checked(9103197, Part.PLACEMENT, Part.REGIONS);
  }

  @Tag("slow")
  @Test
  void electionAcrossRegionsMayWaitForAnImage() {
    checked(9004528, Part.REGIONS); // Zab
    checked(1000171); // Multi-Paxos
  }

  @Tag("slow")
  @Test
  void deadSpaceMayWaitForTheWatchOfAVanishedClient() {
    checked(1001960);
  }

  @Tag("slow")
  @Test
  void journalMayKeepASegmentThatOneFrameHasExtended() {
    checked(1000513);
  }

  @Tag("slow")
  @Test
  void localReadsKeepThePromises() {
    assertThat(runWith(6, Part.LOCAL_READS, Part.CHANGES, Part.REGIONS).coverage)
        .containsKey("replica reads locally while an entry waits");
  }

  private static Totals runWith(long seeds, Part... parts) {
    var totals = new Totals();
    Sweep.run(0, seeds, seed -> totals.add(checked(seed, parts)));
    return totals;
  }

  private static Report checked(long seed, Part... parts) {
    var report = Simulation.run(Plan.of(seed, Plan.protocolOf(seed), parts), Trace.NONE);
    keepsPromises(report);
    return report;
  }

  @Test
  void usersAndTransactionsMeetChanges() {
    assertThat(
            runWith(3, Part.CHANGES, Part.TRANSACTIONS, Part.USERS, Part.MACHINES, Part.TREES)
                .coverage)
        .containsKeys("right lost", "transaction committed", "group switched");
  }

  @Tag("slow")
  @Test
  void placementMeetsAllWorkloads() {
    assertThat(runWith(14, Part.values()).coverage)
        .containsKeys(
            "node drained", "replicas changed", "replica deleted", "transaction committed");
  }

  /// With seed 5, the last fault that the workload injects falls into the final check.
  @Tag("slow")
  @Test
  void marksOfAnArchiveAreRestored() {
    assertThat(runWith(6, Part.ARCHIVE, Part.TRANSACTIONS).coverage)
        .containsKeys(
            "advised moment restored",
            "archived groups share a name",
            "clock of the backup stepped",
            "restored state compared",
            "backup command restarted");
  }

  @Tag("slow")
  @Test
  void copiesOfAMachineAgree() {
    assertThat(runWith(PER_PART, Part.MACHINES).coverage)
        .containsKeys(
            "snapshot of a machine loaded", "command of a machine fails with effect UNKNOWN");
  }

  @Tag("slow")
  @Test
  void clientsOfZooKeeperGetTheirGuarantees() {
    assertThat(runWith(PER_PART, Part.TREES).coverage)
        .containsKeys(
            "session of a tree continued on a new connection",
            "missed event of a tree fired at a reconnect",
            "session of a tree expired");
  }

  @Tag("slow")
  @Test
  void lostRightsStayLost() {
    var coverage = runWith(FURTHER, Part.USERS).coverage;
    assertThat(coverage.get("right lost")).isGreaterThan(5 * (int) FURTHER);
    assertThat(coverage).containsKeys("right lost in a tenant", "call of a tenant's administrator");
  }

  @Tag("slow")
  @Test
  void transactionsAreSerializable() {
    assertThat(runWith(PER_PART, Part.TRANSACTIONS).coverage.get("transaction committed"))
        .isGreaterThan(PER_PART);
  }

  @Tag("slow")
  @Test
  void changesFinish() {
    assertThat(runWith(PER_PART, Part.CHANGES).answered).isGreaterThan(100L * PER_PART);
  }

  @Tag("slow")
  @Test
  @Tag("sweeps")
  void changeSweep() {
    var totals = new Totals();
    Sweep.runUntil(
        () -> totals.coverage.keySet().containsAll(OF_CHANGES),
        0,
        LEAST_CHANGES,
        MOST,
        seed -> totals.add(checked(seed, Part.CHANGES)));
    assertThat(totals.coverage.keySet())
        .as("situations that the runs reached")
        .containsAll(OF_CHANGES);
    assertThat(totals.answered).isGreaterThan(100 * LEAST_CHANGES);
  }

  /// Each seed draws its protocol, as in `quorate sim`. Each protocol must reach all situations.
  @Tag("slow")
  @Test
  @Tag("sweeps")
  void seedSweep() {
    long seeds = Long.getLong("seeds", SWEPT);
    boolean checksCoverage = seeds >= ENOUGH_FOR_COVERAGE;
    var byName = new ConcurrentSkipListMap<String, Totals>();
    Function<Protocol, Totals> totals =
        protocol -> byName.computeIfAbsent(protocol.name(), _ -> new Totals());
    var done = new AtomicLong();
    Sweep.runUntil(
        () -> protocols().stream().allMatch(each -> totals.apply(each).isComplete(each)),
        Long.getLong("from", 0),
        seeds,
        checksCoverage ? seeds + MOST : seeds,
        seed -> {
          var report = checked(seed);
          totals.apply(report.plan().protocol()).add(report);
          long count = done.incrementAndGet();
          if (count % PROGRESS_STEP == 0) {
            System.out.printf("%s of %s seeds%n", count, seeds);
          }
        });
    byName.forEach(SimulationTest::print);
    if (checksCoverage) {
      protocols().forEach(protocol -> checkCoverage(protocol, totals.apply(protocol)));
    }
  }

  private static void print(String protocol, Totals totals) {
    System.out.printf(
        "%s: %s seeds, %s events, calls: %s answered, %s unknown; keys: %s explained, %s"
            + " undecided%n%s%n%s%n",
        protocol,
        totals.seeds,
        totals.events,
        totals.answered,
        totals.unknown,
        totals.searched,
        totals.undecided,
        totals.faults,
        totals.coverage);
  }

  private static void checkCoverage(Protocol protocol, Totals totals) {
    assertThat(totals.coverage.keySet())
        .as("situations that the runs with %s reached", protocol.name())
        .containsAll(MOMENTS)
        .containsAll(momentsOf(protocol));
    assertThat(totals.faults.keySet())
        .as("the faults that struck %s", protocol.name())
        .containsExactlyInAnyOrderElementsOf(Fault.kinds());
    assertThat(totals.unknown).as("calls of unknown outcome").isPositive();
    assertThat(totals.undecided)
        .as("keys with an undecided search")
        .isLessThanOrEqualTo(totals.searched / 20);
  }
}
