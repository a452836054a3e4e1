package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Exceeds the limits that keep the memory of a node with many owners bounded.
class OwnerLimitsIT {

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
