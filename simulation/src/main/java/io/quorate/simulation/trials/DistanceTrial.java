package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Protocol;
import io.quorate.simulation.experiment.Overload;
import io.quorate.simulation.experiment.RegionCost;
import io.quorate.simulation.experiment.Testbed;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.Regions;
import java.util.List;

/// Checks a cluster across regions. A call takes no longer than the round trip that it needs (D1).
/// Under overload, each value crosses a link at most once (D2), and writes work again soon
/// afterwards (D3). These invariants hold without faults and with the limits of a real node, so the
/// trial has a cluster of its own.
public final class DistanceTrial {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// How much longer than its ideal path a call may take. Nodes take no shortcut to save a distance
  /// of up to 2 ms, and a call's path may contain two such distances.
  private static final long SLACK = 5 * MILLISECOND;

  /// The most bytes that a node may have proposed but not yet applied. This is therefore also the
  /// most that the links must drain after an overload.
  private static final long IN_FLIGHT_BYTES = 5 << 20;

  private DistanceTrial() {}

  public static void run(Draw draw, Protocol protocol, Regions regions) {
    int nodes = draw.pick(List.of(3, 3, 5));
    long seed = draw.below(Long.MAX_VALUE);
    if (draw.chance(0.7)) {
      checkPrompt(seed, nodes, protocol, regions);
    } else {
      long rate = (long) draw.magnitude(1_500_000, 4_000_000);
      int valueBytes = (int) draw.magnitude(20_000, 500_000);
      int clients = (int) (draw.between(rate, 2 * rate) / valueBytes);
      var load = new Overload.Load(rate, draw.below(nodes), clients, valueBytes, 4 * SECOND);
      checkOverload(seed, nodes, protocol, regions, load);
    }
  }

  /// Checks that a call takes no longer than the round trip that it needs (D1), for one client and
  /// for several.
  public static void checkPrompt(long seed, int nodes, Protocol protocol, Regions regions) {
    var cost = new RegionCost(seed, nodes, protocol, regions);
    for (int node = 0; node < nodes; node++) {
      for (var call : RegionCost.Call.values()) {
        long least =
            call == RegionCost.Call.PUT
                ? regions.ofPut(node, 0, nodes)
                : regions.ofGet(node, 0, nodes);
        for (int clients : List.of(1, 8)) {
          long took = cost.measure(call, node, clients);
          long spacing = clients == 1 ? 0 : least / 16;
          check(
              took <= least + spacing + SLACK,
              "D1",
              "with %s and %s nodes in %s, a %s of %s clients at node %s takes %s µs instead of %s",
              protocol.name(),
              nodes,
              regions,
              call,
              clients,
              node,
              took / 1_000,
              least / 1_000);
        }
      }
    }
  }

  /// Checks that each value crosses a link at most once under overload (D2), and that writes work
  /// again soon afterwards (D3).
  public static Overload.Result checkOverload(
      long seed, int nodes, Protocol protocol, Regions regions, Overload.Load load) {
    var result = Overload.measure(seed, nodes, protocol, regions, load);
    var setting = "with %s, %s nodes in %s and %s".formatted(protocol.name(), nodes, regions, load);
    check(result.copies() == 1, "D2", "%s, a value crosses a link twice: %s", setting, result);
    long waiting = Math.max(IN_FLIGHT_BYTES, (long) load.clients() * load.valueBytes());
    long limit = waiting * SECOND / load.bytesPerSecond() + 4 * Testbed.ELECTION_TIMEOUT;
    check(
        result.recovery() >= 0 && result.recovery() <= limit,
        "D3",
        "%s, writes do not work again in time: %s",
        setting,
        result);
    return result;
  }
}
