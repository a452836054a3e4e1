package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import java.time.Duration;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The console and `quorate status` show the local reads of a group.
class LocalReadsConsoleIT {
  @AutoClose private final Browser browser = Browser.start();
  @AutoClose private final EmbeddedCluster cluster = EmbeddedCluster.builder().nodes(1).start();
  @AutoClose private final QuorateClient client = cluster.connect();

  LocalReadsConsoleIT() throws Exception {}

  @Test
  void bothShowTheDelayAndTheShareOfLocalReads() throws Exception {
    client.groups().create("config", "", GroupOptions.NONE.localReads(Duration.ofMillis(120)));
    ConsolePage.of(browser, cluster).open("cluster");
    var status = Cluster.quorate("status", "--endpoints=" + client.addresses().getFirst());
    Awaitility.await()
        .untilAsserted(() -> {
          IntStream.range(0, 100).forEach(_ -> client.inGroup("config").get("key"));
          assertThat(browser.text("#local-reads"))
              .contains("config", "120 ms")
              .containsPattern("[1-9]\\d+% of");
          assertThat(Cluster.run(status).out())
              .containsPattern("local reads in config: delay 120 ms; .* [1-9]\\d+% local");
        });
    browser.screenshot("console-local-reads");
  }

  @Test
  void settingsChangeTheDelayAndTheRateLimits() throws Exception {
    client.groups().create("config", "zab");
    var page = ConsolePage.of(browser, cluster);
    page.open("cluster");
    browser.click("#groups button", "Settings… of config");
    browser.type("dialog [name=delay]", "40");
    browser.type("dialog [name=maxCalls]", "500");
    browser.type("dialog [name=maxWrites]", "1024");
    page.looksRight("settings");
    page.confirm("--max-calls=500 --max-write-bytes=1024KiB --local-reads=40ms", "are changed");
    page.awaitRow("#local-reads", "config", "40 ms");
    page.awaitRow("#groups", "config", "Zab", "500 calls/s, 1.0 MiB/s of writes");

    // Reads have to wait only between distant nodes, so the test fakes the server's response with
    // such figures.
    browser.eval(
        """
        const plain = fetch;
        fetch = async (url, request) => !url.endsWith('/Overview') ? plain(url, request)
            : Response.json({ ...await (await plain(url, request)).json(),
                groups: [{ group: 'config', waiting_reads: 70 }] });
        """);
    page.awaitRow("#local-reads", "! 0% of 70 reads");
    browser.awaitText("#local-reads", "Most reads of config are not local");
    page.looksRight("waiting-reads");
    assertThat(browser.problems()).isEmpty();
  }
}
