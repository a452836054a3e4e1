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
  private static final int GETS_PER_SECOND = 300;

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

  /// The mean time of a get at each node in nanoseconds, while node 0 takes puts.
  public List<Double> meanGetsBeside(int putsPerSecond) {
    var took = Stream.generate(LongSummaryStatistics::new).limit(testbed.nodes()).toList();
    long start = testbed.now();
    for (int i = 0; i < (1 + MIXED_SECONDS) * putsPerSecond; i++) {
      testbed.at(
          start + i * SECOND / putsPerSecond,
          () -> testbed.put(0, "key", Cost.VALUE, (_, _) -> {}));
    }
    for (int i = 0; i < (1 + MIXED_SECONDS) * GETS_PER_SECOND; i++) {
      int node = i % testbed.nodes();
      // The gets of the first second are not measured, because the first get at a node needs a
      // round trip.
      var times = i < GETS_PER_SECOND ? new LongSummaryStatistics() : took.get(node);
      long asked = start + i * SECOND / GETS_PER_SECOND;
      testbed.at(
          asked,
          () ->
              testbed.get(
                  node, "key", Consistency.LINEARIZABLE, (_, at) -> times.accept(at - asked)));
    }
    testbed.run((1 + MIXED_SECONDS) * SECOND);
    long all = MIXED_SECONDS * GETS_PER_SECOND;
    if (!testbed.runUntil(
        () -> took.stream().mapToLong(LongSummaryStatistics::getCount).sum() == all, 60 * SECOND)) {
      throw new IllegalStateException("a call failed in a healthy cluster");
    }
    return took.stream().map(LongSummaryStatistics::getAverage).toList();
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
