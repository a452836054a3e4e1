package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.load.Result;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.client.AsyncClient;
import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Measures the cost of forwarding. The Java client calls a group that has replicas on only two of
/// the three nodes.
public final class PlacedLoad {
  private static final String GROUP = "placed";
  private static final int KEYS = 1_000;
  private static final String VALUE = "v".repeat(256);
  private static final List<Integer> IN_FLIGHT = List.of(1, 64);

  private enum Operation {
    PUTS,
    GETS
  }

  private final Contender contender;
  private final Table table;

  public PlacedLoad(Contender contender, Table table) {
    this.contender = contender;
    this.table = table;
  }

  /// Creates the placed group, warms up, and measures all rows.
  ///
  /// @param warmUp the warm-up time for all rows together
  public void measure(Duration warmUp, Duration rowTime) throws Exception {
    contender.awaitLeader();
    try (var client = connect(contender.addresses())) {
      client.groups().create(GROUP, "", GroupOptions.NONE.replicas(2));
      var addresses = new ArrayList<>(contender.addresses());
      Collections.swap(addresses, 0, nodeWithoutReplica(client));
      try (var all = connect(addresses)) {
        var ways = ways(all.inGroup(GROUP));
        var each = warmUp.dividedBy((long) ways.size() * Operation.values().length);
        for (var operation : Operation.values()) {
          for (var way : ways.values()) {
            run(way.async(), operation, IN_FLIGHT.getLast(), each);
          }
        }
        // The clients for each way of reaching the group are chosen again, because the leader may
        // have moved during the warm-up.
        for (var way : ways(all.inGroup(GROUP)).entrySet()) {
          rows(way.getKey(), way.getValue().async(), rowTime);
        }
      }
    }
  }

  private static QuorateClient connect(List<String> addresses) {
    return QuorateClient.builder().endpoints(addresses).retryFor(Duration.ofSeconds(30)).build();
  }

  private static int nodeWithoutReplica(QuorateClient client) {
    var group = client.membership().placement().group(GROUP).orElseThrow();
    return IntStream.range(0, Contender.NODES)
        .filter(node -> !group.isOn(client.only(node).status().nodeId()))
        .findFirst()
        .orElseThrow();
  }

  /// Returns a client for each way of reaching the group, by the name of that way.
  ///
  /// @param client a client whose first endpoint has no replica of the group
  private static Map<String, QuorateClient> ways(QuorateClient client) {
    client.only(1).get("key"); // this read waits until the group has a leader
    var status = client.only(1).status();
    boolean leads =
        status.replicas().stream()
            .anyMatch(each -> each.group().equals(GROUP) && each.leaderNodeId() == status.nodeId());
    var ways = new LinkedHashMap<String, QuorateClient>();
    ways.put("at the leader", client.only(leads ? 1 : 2));
    ways.put("at the follower", client.only(leads ? 2 : 1));
    ways.put("forwarded", client.only(0));
    ways.put("routed by the client", client);
    return ways;
  }

  private void rows(String way, AsyncClient client, Duration length) throws InterruptedException {
    for (var operation : Operation.values()) {
      for (int inFlight : IN_FLIGHT) {
        var result = run(client, operation, inFlight, length);
        var name =
            "%s of a placed group, %s in flight, %s"
                .formatted(operation == Operation.PUTS ? "puts" : "gets", inFlight, way);
        table.report(name + ": per second", contender.system, result.perSecond());
        table.add(name + ": p50 us", contender.system, (double) result.p50());
      }
    }
  }

  private static Result run(AsyncClient client, Operation operation, int inFlight, Duration length)
      throws InterruptedException {
    long end = System.nanoTime() + length.toNanos();
    return new Generator(inFlight)
        .run(
            _ -> System.nanoTime() < end,
            number -> {
              var key = "key" + number % KEYS;
              return () -> operation == Operation.PUTS ? client.put(key, VALUE) : client.get(key);
            });
  }
}
