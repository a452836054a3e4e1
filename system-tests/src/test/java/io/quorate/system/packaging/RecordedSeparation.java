package io.quorate.system.packaging;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/// Checks the group with local reads that `compat/released/write` has created, and the large group
/// that `compat/released/LargeData.java` has written.
final class RecordedSeparation {
  private static final Duration DELAY = Duration.ofMillis(400);
  private static final int KEPT_KEYS = 2_000;
  private static final int VALUE_BYTES = 660;
  private static final int DIFFERENT_VALUES = 28;

  private RecordedSeparation() {}

  private static String valueOf(int key) {
    var noise = new byte[VALUE_BYTES];
    new Random(key % DIFFERENT_VALUES).nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise);
  }

  static void checkLargeGroup(String endpoint) {
    try (var client = QuorateClient.connect(endpoint).within(PATIENCE)) {
      var group = client.inGroup("large");
      assertThat(group.get(Query.of(KeyRange.prefix("kept/"))).keyValues())
          .map(each -> each.value().toString())
          .isEqualTo(IntStream.range(0, KEPT_KEYS).mapToObj(RecordedSeparation::valueOf).toList());
      assertThat(group.get(Query.of(KeyRange.prefix("more/"))).count()).isZero();
      assertThat(group.get(Query.of(KeyRange.prefix("in a file/"))).keyValues())
          .hasSize(9)
          .allMatch(each -> each.value().toString().equals("x".repeat(600_000)));
      assertThat(group.get("last").orElseThrow().value()).hasToString("write");
    }
  }

  /// The group still has its delay, and the node answers reads by itself.
  static void checkLocalReads(String endpoint) {
    try (var client = QuorateClient.connect(endpoint).within(PATIENCE)) {
      assertThat(client.groups().localReadDelays()).isEqualTo(Map.of("config", DELAY));
      Awaitility.await("a local read")
          .untilAsserted(() -> {
            assertThat(client.inGroup("config").get("color").orElseThrow().value())
                .hasToString("green");
            assertThat(client.groups().localReads())
                .anyMatch(each -> each.group().equals("config") && each.localReads() > 0);
          });
    }
  }
}
