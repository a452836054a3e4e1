package io.quorate.system.packaging;

import static io.quorate.test.Patience.PATIENCE;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.client.Placement;
import io.quorate.client.QuorateClient;
import io.quorate.system.Node;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/// Checks the keys and the zones that `compat/released/ZonedData.java` has written.
final class RecordedZones {
  private static final int KEYS = 12_000;
  private static final int VALUE_BYTES = 900;
  private static final int DIFFERENT_VALUES = 28;

  private RecordedZones() {}

  private static ByteString valueOf(int key) {
    var value = new byte[VALUE_BYTES];
    new Random(key % DIFFERENT_VALUES).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  /// Reads `default` from the store of this node.
  static void checkKeys(String endpoint) {
    try (var node = Node.at(endpoint);
        var client = QuorateClient.connect(endpoint).within(PATIENCE)) {
      assertThat(client.inGroup("near").get("color").orElseThrow().value()).hasToString("green");
      assertThat(client.get("copied/0")).isPresent();
      var stored =
          node.everything().stream()
              .collect(toMap(kv -> kv.getKey().toStringUtf8(), kv -> kv.getValue()));
      var expected =
          IntStream.range(0, KEYS)
              .boxed()
              .collect(toMap(key -> "copied/" + key, RecordedZones::valueOf));
      assertThat(stored.equals(expected)).as("all %s keys have their values", KEYS).isTrue();
    }
  }

  /// The group has its voters and its learner in their zones. Its leader returns to its zone,
  /// whichever node the first election has chosen.
  static void checkZonesSteerTheGroup(List<String> endpoints) {
    try (var client = QuorateClient.connect(endpoints).within(PATIENCE)) {
      var placement = client.membership().placement();
      var zones =
          placement.nodes().stream().collect(toMap(Placement.Node::nodeId, Placement.Node::zone));
      var near = placement.group("near").orElseThrow();
      assertThat(near.voters())
          .map(zones::get)
          .containsExactlyInAnyOrder("zone-1", "zone-2", "zone-3");
      assertThat(near.learners()).map(zones::get).containsExactly("zone-4");
      Awaitility.await("the leader is in its zone")
          .until(() -> zones.get(leaderOf(client, "near")), "zone-2"::equals);
    }
  }

  private static long leaderOf(QuorateClient client, String group) {
    return client.groups().list().stream()
        .filter(status -> status.name().equals(group))
        .findAny()
        .orElseThrow()
        .leaderNodeId();
  }
}
