package io.quorate.system.packaging;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import java.util.List;
import java.util.stream.IntStream;

/// Checks the data that `compat/released/ChangeData.java` has written.
final class RecordedChanges {
  private static final int DELETED_KEYS = 20_000;

  private RecordedChanges() {}

  static QuorateClient connect(List<String> endpoints, String user) {
    return QuorateClient.builder()
        .endpoints(endpoints)
        .user(user, user + "'s secret")
        .timeout(PATIENCE)
        .build();
  }

  private static String value(QuorateClient client, String key) {
    return client.get(key).orElseThrow().value().toString();
  }

  /// The keys are from before and after the switches of protocol.
  static void checkKeysAndRights(List<String> endpoints) {
    try (var app = connect(endpoints, "app");
        var stranger = QuorateClient.connect(endpoints)) {
      var orders = app.inGroup("orders");
      assertThat(List.of(value(app, "app/before"), value(app, "app/after")))
          .containsExactly("raft", "zab");
      assertThat(List.of(value(orders, "open/before"), value(orders, "open/after")))
          .containsExactly("paxos", "raft");
      app.put("app/new", "allowed");
      assertThatThrownBy(() -> app.put("other", "x")).hasMessageContaining("permission denied");
      assertThatThrownBy(() -> orders.put("open/x", "x")).hasMessageContaining("permission denied");
      assertThatThrownBy(() -> stranger.get("app/new")).hasMessageContaining("user");
    }
  }

  static void checkEras(QuorateClient root) {
    assertThat(root.groups().list())
        .map(group -> group.name() + " " + group.protocol())
        .containsExactlyInAnyOrder("default zab", "orders raft");
    assertThat(root.membership().list())
        .map(member -> member.name())
        .containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  /// Each node finishes the delete, and keeps the revision before it.
  ///
  /// @param isKeyPutAgain whether the last write has put one of the deleted keys. Otherwise the
  ///   delete was the last write
  static void checkLargeDelete(QuorateClient root, boolean isKeyPutAgain) {
    var large = Query.of(KeyRange.prefix(ByteSequence.of("large/")));
    long last = root.get(large).revision();
    long revision = isKeyPutAgain ? last - 1 : last;
    var nodes = IntStream.range(0, 3).mapToObj(root::only).toList();
    for (var node : nodes) {
      assertThat(node.get(large).count()).isEqualTo(isKeyPutAgain ? 1 : 0);
      assertThat(node.get(large.at(revision)).count()).isZero();
      assertThat(node.get(large.at(revision - 1).limit(1)).count()).isEqualTo(DELETED_KEYS);
    }
    assertThat(nodes.stream().map(node -> node.maintenance().hashKeyValues(last).hash()).distinct())
        .hasSize(1);
  }
}
