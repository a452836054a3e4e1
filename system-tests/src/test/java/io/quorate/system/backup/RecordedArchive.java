package io.quorate.system.backup;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;

/// The data of the archives that `compat/released/write` records.
public final class RecordedArchive {
  private RecordedArchive() {}

  /// Checks a node that was restored from the end of such an archive.
  public static void checkLastMoment(String endpoint) {
    try (var client =
        QuorateClient.builder()
            .endpoints(endpoint)
            .user("root", "secret")
            .timeout(PATIENCE)
            .retryFor(PATIENCE)
            .build()) {
      assertThat(client.get("color").orElseThrow().value()).hasToString("green");
      assertThat(client.get("leased").orElseThrow().lease()).isNotZero();
      assertThat(client.inGroup("orders").get(Query.of(KeyRange.prefix(""))).keyValues())
          .extracting(each -> each.key().toString())
          .containsExactly("order/3");
      assertThat(client.inGroup("copy").get("order/1")).isPresent();
      assertThat(client.groups().list()).hasSize(3);
    }
  }
}
