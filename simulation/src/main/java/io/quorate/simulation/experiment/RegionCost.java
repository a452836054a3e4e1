package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;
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
