package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.RandomAccessFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The corruption check reads the values that no client reads.
@Tag(Suite.SAFETY)
class UnreadDamageIT {
  @Test
  void flippedByteStopsOnlyItsNode() throws Exception {
    try (var cluster = Cluster.of(3, "unread-damage", "--corrupt-check-time=1s").startAll();
        var client = cluster.connect()) {
      for (int i = 0; i < 40; i++) {
        client.put("k" + i, "x".repeat(100_000));
      }
      await()
          .untilAsserted(() ->
              assertThat(cluster.command("status").out())
                  .contains("the last corruption check ended"));

      int follower = cluster.aFollower();
      await().until(() -> !cluster.valueFiles(follower).isEmpty());
      var path = cluster.valueFiles(follower).getFirst();
      try (var file = new RandomAccessFile(path.toFile(), "rw")) {
        file.seek(50_000);
        file.write('y');
      }

      assertThat(cluster.awaitExit(follower)).isNotZero();
      assertThat(cluster.log(follower)).contains(path.toString(), "is damaged");
      cluster.awaitSuccess("put", "a", "b");
    }
  }
}
