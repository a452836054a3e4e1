package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.Protocols;
import io.quorate.simulation.Simulation.Plan;
import io.quorate.simulation.Simulation.Report;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulates changes of members and protocols with a fixed range of seeds. `-Dchanges.from` and
/// `-Dchanges.seeds` choose other seeds.
class ChangeSimulationTest {
  private static final List<String> PROTOCOLS = List.of("raft", "paxos", "zab");
  private static final int FIRST = 3;
  private static final int FURTHER = 9;

  /// The sweep runs at least this many seeds, unless their number is given.
  private static final int SEEDS = 48;

  private static final int MOST = 600;

  /// Situations that the runs must reach.
  private static final List<String> MOMENTS =
      List.of(
          "address changed",
          "crash between two eras",
          "disk damaged",
          "disk lost",
          "empty node started without a command",
          "era entered beyond its base",
          "era skipped by an image",
          "group created",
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

  private static Report run(String protocol, long seed) {
    var report =
        ChangeSimulation.run(Plan.of(seed, Protocols.named(protocol), Profile.SWARM), Trace.NONE);
    var violation = report.violation();
    if (violation != null) {
      throw new AssertionError(
          "./quorate sim --changes --protocol %s --seed %s breaks %s: %s%s"
              .formatted(
                  protocol, seed, violation.invariant(), violation.what(), violation.cluster()),
          violation.cause());
    }
    return report;
  }

  private static Report run(long seed) {
    return run(PROTOCOLS.get(Math.floorMod(seed, PROTOCOLS.size())), seed);
  }

  @Test
  void firstSeeds() {
    Sweep.run(0, FIRST, ChangeSimulationTest::run);
  }

  @Tag("slow")
  @Test
  void furtherSeeds() {
    Sweep.run(FIRST, FURTHER, ChangeSimulationTest::run);
  }

  @Tag("full")
  @Test
  void seedSweep() {
    var reached = ConcurrentHashMap.<String>newKeySet();
    var answered = new AtomicInteger();
    int least = Integer.getInteger("changes.seeds", SEEDS);
    Sweep.runUntil(
        () -> reached.containsAll(MOMENTS),
        Long.getLong("changes.from", 0),
        least,
        least < SEEDS ? least : MOST,
        seed -> {
          var report = run(seed);
          reached.addAll(report.coverage().keySet());
          answered.addAndGet(report.answered());
        });
    if (least >= SEEDS) {
      assertThat(reached).as("situations that the runs reached").containsAll(MOMENTS);
      assertThat(answered.get()).isGreaterThan(100 * SEEDS);
    }
  }

  @Tag("slow")
  @Test
  void operatorKnowsTheIdOfJoinedNodeWhoseStartFailed() {
    assertThat(run("raft", 39101976).answered()).isPositive();
  }

  @Tag("slow")
  @Test
  void finalReadAvoidsNodeThatHasJustJoined() {
    assertThat(run("paxos", 39201732).answered()).isPositive();
  }

  @Tag("slow")
  @Test
  void sameSeedGivesTheSameRun() {
    var first = run("raft", 1);
    var second = run("raft", 1);
    assertThat(second.events()).isEqualTo(first.events());
    assertThat(second.coverage()).isEqualTo(first.coverage());
  }
}
