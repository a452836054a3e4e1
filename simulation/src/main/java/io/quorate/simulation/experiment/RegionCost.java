package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;
import io.quorate.services.directory.SuggestedDelay;
import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.world.Regions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// Measures how long calls take at each node of a healthy cluster in several regions. Node 0 leads,
/// and only one node has clients at a time.
public final class RegionCost {
  public enum Call {
    PUT,
    /// A linearizable one.
    GET
  }

  private static final long SECOND = 1_000_000_000;
  private static final int CALLS_PER_CLIENT = 5;
  private static final int MIXED_SECONDS = 3;
  private static final int GETS_PER_SECOND = 300;

  /// The time between the starts of two clients, and between two calls of one.
  private static final long PAUSE = 1_700_000;

  private final Testbed testbed;

  public RegionCost(long seed, int nodes, Protocol protocol, Regions regions) {
    testbed = Start.led(seed, nodes, protocol);
    testbed.spread(regions);
    for (int node = 0; node < nodes; node++) {
      testbed.get(node, "key", Consistency.EVENTUAL, (_, _) -> {}); // starts its services
    }
    testbed.run(3 * SECOND);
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
    testbed.run(SECOND); // until all nodes have the last entry
    Collections.sort(took);
    return took.get(took.size() / 2);
  }

  /// The times at all nodes.
  public LongSummaryStatistics measure(Call call, int clients) {
    return IntStream.range(0, testbed.nodes())
        .mapToLong(node -> measure(call, node, clients))
        .summaryStatistics();
  }

  /// Later calls go to a group with local reads, which has the suggested delay.
  ///
  /// @param slowestGet in nanoseconds, without local reads
  public void readLocally(long slowestGet) {
    testbed.readLocally(SuggestedDelay.millisFor(slowestGet));
  }

  /// The mean time of a get at all nodes in nanoseconds, while node 0 takes one put per second.
  public double meanGetBesidePuts() {
    var took = new LongSummaryStatistics();
    long start = testbed.now();
    // The first second does not count, because the first get at a node needs a round trip.
    for (int second = 0; second <= MIXED_SECONDS; second++) {
      var times = second == 0 ? new LongSummaryStatistics() : took;
      testbed.at(start + second * SECOND, () -> testbed.put(0, "key", Cost.VALUE, (_, _) -> {}));
      for (int i = 0; i < GETS_PER_SECOND; i++) {
        int node = i % testbed.nodes();
        long asked = start + second * SECOND + i * SECOND / GETS_PER_SECOND;
        testbed.at(
            asked,
            () ->
                testbed.get(
                    node, "key", Consistency.LINEARIZABLE, (_, at) -> times.accept(at - asked)));
      }
    }
    if (!testbed.runUntil(() -> took.getCount() == MIXED_SECONDS * GETS_PER_SECOND, 60 * SECOND)) {
      throw new IllegalStateException("a call failed in a healthy cluster");
    }
    return took.getAverage();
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
