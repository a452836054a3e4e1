package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Exceeds the limits that keep the memory of a node with many owners bounded.
class OwnerLimitsIT {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void ownerGetsNoMoreThan100000Leases() throws Exception {
    try (var cluster = Cluster.of(1, "many-leases").startAll()) {
      Homes.create(cluster, "ann", "bob");
      try (var ann = Homes.connect(cluster, "ann");
          var bob = Homes.connect(cluster, "bob")) {
        long first = ann.leases().grant(HOUR).id();
        try (var threads = Executors.newFixedThreadPool(64)) {
          IntStream.range(1, 100_000).forEach(_ -> threads.execute(() -> ann.leases().grant(HOUR)));
        }

        assertThatThrownBy(() -> ann.within(Duration.ofSeconds(2)).leases().grant(HOUR))
            .hasMessageContaining("100000 leases");
        assertThat(bob.leases().grant(HOUR).id()).isNotZero();
        ann.leases().revoke(first);
        assertThat(ann.leases().grant(HOUR).id()).isNotZero();
      }
    }
  }

  @Test
  void only250GroupsHaveSeriesOfTheirOwn() throws Exception {
    var url = "http://127.0.0.1:" + FreePorts.next();
    try (var cluster = Cluster.of(1, "many-series", "--listen-metrics-urls=" + url).startAll();
        var client = cluster.connect()) {
      for (int number = 1; number <= 252; number++) {
        client.groups().create("g" + number, "");
      }

      var metrics = Cluster.run(List.of("curl", "-s", url + "/metrics")).success();

      assertThat(metrics.lines().filter(line -> line.startsWith("quorate_group_revision{")))
          .hasSize(251)
          .anyMatch(line -> line.contains("\"g249\""))
          .noneMatch(line -> line.contains("\"g250\""))
          .anyMatch(line -> line.matches(".*\"\\(others\\)\".* 3(\\.0)?"));
    }
  }
}
