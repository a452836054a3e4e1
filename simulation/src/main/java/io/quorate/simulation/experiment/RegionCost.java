package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.world.Regions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// Measures how long calls take at each node of a healthy cluster in several regions. Node 0 leads.
public final class RegionCost {
  public enum Call {
    PUT,
    /// A linearizable get.
    GET
  }

  private static final long SECOND = 1_000_000_000;
  private static final int CALLS_PER_CLIENT = 5;
  private static final int MIXED_SECONDS = 3;

  /// The least number of puts beside the measured gets. The wait of a local read depends on when a
  /// put falls between two renewals of the node's barrier, so a few puts give no mean.
  private static final int MIXED_PUTS = 10;

  /// The time between two gets at a node. It divides no second, so that the gets meet each put at
  /// other times.
  private static final long GET_INTERVAL = 23_000_000;

  /// The time between the starts of two clients, and between two calls of the same client.
  private static final long PAUSE = 1_700_000;

  private final Testbed testbed;
  private final long seed;
  private final Regions regions;

  public RegionCost(long seed, int nodes, Protocol protocol, Regions regions) {
    this.seed = seed;
    this.regions = regions;
    testbed = Start.led(seed, nodes, protocol);
    testbed.spread(regions);
    for (int node = 0; node < nodes; node++) {
      // a node starts its services at its first call, which must happen before the measurement
      testbed.get(node, "key", Consistency.EVENTUAL, (_, _) -> {});
    }
    testbed.run(3 * SECOND);
  }

  /// Creates a measurement whose calls go to a new group with the given read option.
  ///
  /// @param voters one region for each node
  public static RegionCost ofGroup(long seed, Protocol protocol, Regions voters, ReadOption reads) {
    var cost = new RegionCost(seed, voters.count(), protocol, voters);
    cost.testbed.useGroup(reads, reads.delayMillis(voters));
    return cost;
  }

  /// The median time of a call in nanoseconds, while each client waits for its response.
  public long measure(Call call, int node, int clients) {
    var took = new ArrayList<Long>();
    for (int i = 0; i < clients; i++) {
      testbed.at(testbed.now() + i * PAUSE, () -> next(call, node, CALLS_PER_CLIENT, took));
    }
    if (!testbed.runUntil(() -> took.size() == clients * CALLS_PER_CLIENT, 60 * SECOND)) {
      throw new IllegalStateException("a call failed in a healthy cluster");
    }
    testbed.run(SECOND); // wait until all nodes have the last entry
    Collections.sort(took);
    return took.get(took.size() / 2);
  }

  /// The mean time of a get at each node in nanoseconds, while node 0 takes puts. All nodes get
  /// their calls at the same times, so that the result for a node does not depend on the number of
  /// others.
  public List<Double> meanGetsBeside(int putsPerSecond) {
    var took = Stream.generate(LongSummaryStatistics::new).limit(testbed.nodes()).toList();
    long start = testbed.now();
    int seconds = Math.max(MIXED_SECONDS, Math.ceilDiv(MIXED_PUTS, putsPerSecond));
    for (int i = 0; i < (1 + seconds) * putsPerSecond; i++) {
      testbed.at(
          start + i * SECOND / putsPerSecond,
          () -> testbed.put(0, "key", Cost.VALUE, (_, _) -> {}));
    }
    // The gets of the first second are not measured, because the first get at a node needs a round
    // trip.
    long unmeasured = SECOND / GET_INTERVAL;
    long measured = seconds * SECOND / GET_INTERVAL;
    for (int i = 0; i < unmeasured + measured; i++) {
      long asked = start + i * GET_INTERVAL;
      for (int node = 0; node < testbed.nodes(); node++) {
        getAt(asked, node, i < unmeasured ? new LongSummaryStatistics() : took.get(node));
      }
    }
    testbed.run((1 + seconds) * SECOND);
    long all = measured * testbed.nodes();
    if (!testbed.runUntil(
        () -> took.stream().mapToLong(LongSummaryStatistics::getCount).sum() == all, 60 * SECOND)) {
      throw new IllegalStateException("a call failed in a healthy cluster");
    }
    return took.stream().map(LongSummaryStatistics::getAverage).toList();
  }

  private void getAt(long asked, int node, LongConsumer times) {
    testbed.at(
        asked,
        () ->
            testbed.get(
                node, "key", Consistency.LINEARIZABLE, (_, at) -> times.accept(at - asked)));
  }

  /// Makes the leader, node 0, fail, and returns the time without writes as [Takeover] measures it.
  public long takeover(Takeover.Cause cause) {
    return Takeover.untilWritten(testbed, seed, cause, Collections.max(regions.roundTrips()));
  }

  private void next(Call call, int node, int left, List<Long> took) {
    long asked = testbed.now();
    LongConsumer onAnswer =
        at -> {
          took.add(at - asked);
          if (left > 1) {
            testbed.at(at + PAUSE, () -> next(call, node, left - 1, took));
          }
        };
    if (call == Call.GET) {
      testbed.get(node, "key", Consistency.LINEARIZABLE, (_, at) -> onAnswer.accept(at));
    } else {
      testbed.put(
          node,
          "key",
          Cost.VALUE,
          (done, at) -> {
            if (done) {
              onAnswer.accept(at);
            }
          });
    }
  }
}
