package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.bench.systems.Throttle;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What an operator sees of a real node that lacks CPU time. On a busy host all nodes are slow, and
/// then none is sick.
@Tag(Suite.TIMING)
class SickConsoleIT {
  @Test
  void logStatusAndConsoleNameTheSlowNode() throws Exception {
    try (var browser = Browser.start();
        var cluster = Cluster.of(3, "sick-console", Suite.DEFAULT_TIMEOUT).startAll()) {
      int sick = cluster.awaitLeader();
      int healthy = 1 + sick % 3;
      var warning = "n%s is slow, because its process runs late".formatted(sick);
      var page = new ConsolePage(browser, "http://" + cluster.endpoint(healthy));
      browser.open(page.origin() + "/");
      browser.awaitText("#problems", "No problems");

      try (var _ = new Throttle(cluster.pid(sick))) {
        cluster.awaitLog(healthy, "n%s is slow (by ".formatted(sick));
        browser.awaitText("#problems", warning);
        browser.awaitText("#problems", "slow-nodes");
        page.awaitRow("#nodes", "n" + sick, "! slow");
        page.looksRight("sick-node");
        await()
            .untilAsserted(
                () -> assertThat(cluster.command("status").toString()).contains(warning));
      }

      browser.awaitText("#problems", "No problems");
    }
  }
}
