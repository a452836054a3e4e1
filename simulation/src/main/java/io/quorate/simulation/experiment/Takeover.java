package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;

/// Measures the time without writes after the loss of the leader.
public final class Takeover {
  /// How the leader is lost.
  public enum Cause {
    /// The leader's process ends, so the other nodes notice broken links.
    PROCESS_ENDS,
    /// The leader's host is isolated, so the other nodes notice only missing messages.
    HOST_IS_CUT_OFF
  }

  private static final long MILLISECOND = 1_000_000;

  /// Interval of the puts at each remaining node.
  private static final long EVERY = 2 * MILLISECOND;

  /// The maximum number of probing puts per round trip. Distant nodes thus get fewer puts, because
  /// their failover takes several round trips.
  private static final int PUTS_PER_ROUND_TRIP = 20;

  /// How long the puts run before the leader is lost: one heartbeat interval.
  private static final long LEAD_IN = 100 * MILLISECOND;

  private static final int VALUE = 16;
  private static final long AT_MOST = 60_000 * MILLISECOND;

  private static final long ONE_WAY = 5 * MILLISECOND;

  /// The speed of a cluster's network and disks.
  ///
  /// @param roundTrip round trip between two nodes in nanoseconds
  /// @param flush typical duration of a forced write in nanoseconds
  public record Environment(long roundTrip, long flush) {}

  private Takeover() {}

  /// The time in nanoseconds from the loss of the leader to the first successful write that began
  /// after it, at any remaining node.
  ///
  /// @return -1 if there was none within a minute
  public static long measure(long seed, int nodes, Protocol protocol, Cause cause) {
    return untilWritten(Start.led(seed, nodes, protocol), seed, cause, 0);
  }

  /// Measures the time without writes after the loss of the leader, in an [Environment] with slow
  /// messages and forced writes.
  public static long measure(
      long seed, int nodes, Protocol protocol, Cause cause, Environment surroundings) {
    return untilWritten(
        led(seed, nodes, protocol, surroundings), seed, cause, surroundings.roundTrip);
  }

  /// The time in nanoseconds from the loss of the leader until another node leads.
  ///
  /// @return -1 if there was no new leader within a minute
  public static long untilLed(
      long seed, int nodes, Protocol protocol, Cause cause, Environment surroundings) {
    var testbed = led(seed, nodes, protocol, surroundings);
    int before = testbed.leader();
    testbed.run(seed % 100 * MILLISECOND);
    long gone = testbed.now();
    end(testbed, before, cause);
    boolean led =
        testbed.runUntil(() -> testbed.leader() >= 0 && testbed.leader() != before, AT_MOST);
    return led ? testbed.now() - gone : -1;
  }

  private static Testbed led(long seed, int nodes, Protocol protocol, Environment surroundings) {
    var testbed = Start.led(seed, nodes, protocol);
    testbed.steady(surroundings.roundTrip / 2, surroundings.flush);
    testbed.run(5_000 * MILLISECOND);
    if (testbed.leader() < 0) {
      throw new IllegalStateException(
          "%s has no leader at %s".formatted(protocol.name(), surroundings));
    }
    return testbed;
  }

  static long untilWritten(Testbed testbed, long seed, Cause cause, long roundTrip) {
    int leader = testbed.leader();
    var writes = new Probes(testbed, VALUE);
    writes.begin(Math.max(EVERY, roundTrip / PUTS_PER_ROUND_TRIP), node -> node != leader);
    // The seed varies how long after its last heartbeat the leader is lost.
    testbed.run(LEAD_IN + 2 * roundTrip + seed % 100 * MILLISECOND);
    long gone = testbed.now();
    end(testbed, leader, cause);
    writes.since(gone);
    testbed.runUntil(() -> writes.firstAnswer() >= 0, AT_MOST);
    return writes.firstAnswer() < 0 ? -1 : writes.firstAnswer() - gone;
  }

  private static void end(Testbed testbed, int leader, Cause cause) {
    switch (cause) {
      case PROCESS_ENDS -> testbed.kill(leader);
      case HOST_IS_CUT_OFF -> {
        for (int other = 0; other < testbed.nodes(); other++) {
          if (other != leader) {
            testbed.way(leader, other, false);
            testbed.way(other, leader, false);
          }
        }
      }
    }
  }

  /// The duration of an election in one-way delays, without disk and CPU time: from its first
  /// message until the new leader has decided an entry.
  ///
  /// @return -1 if there was no decision within a minute
  public static double electionDelays(long seed, int nodes, Protocol protocol) {
    var testbed = Start.led(seed, nodes, protocol);
    testbed.steady(ONE_WAY, 0);
    int leader = testbed.leader();
    var writes = new Probes(testbed, VALUE);
    writes.begin(EVERY, node -> node != leader);
    testbed.learnUsualMessages();
    testbed.run(2 * LEAD_IN);
    testbed.expectElection();
    testbed.kill(leader);
    testbed.runUntil(() -> testbed.electionTook() >= 0, AT_MOST);
    return testbed.electionTook() < 0 ? -1 : testbed.electionTook() / (double) ONE_WAY;
  }
}
