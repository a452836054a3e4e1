package io.quorate.system.pages;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Dev;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stops and starts the nodes of `./quorate dev` in the console.
class DevConsoleIT {
  @AutoClose private final Browser browser = Browser.start();

  @AutoClose
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final int firstPort = Dev.freePorts();

  DevConsoleIT() throws Exception {}

  private String originOf(String node) {
    return "http://127.0.0.1:" + (firstPort + 2 * (Integer.parseInt(node.substring(1)) - 1));
  }

  /// Asks a node to stop itself, like a web page from an origin.
  private String stop(String node, String origin) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(originOf(node) + "/quorate/v1/Dev/Stop"))
            .timeout(PATIENCE)
            .header("Origin", origin)
            .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"%s\"}".formatted(node)));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  private String awaitLeader() {
    browser.awaitText("#connection", "Live");
    browser.awaitText("#nodes", "leader");
    return browser.text("#groups [data-label=Leader]");
  }

  @Test
  void replacedNodeStartsEmpty(@TempDir Path directory) throws Exception {
    try (var dev = new Dev(directory, "--client-port=" + firstPort)) {
      dev.awaitReady();
      var page = new ConsolePage(browser, originOf("n1"));
      page.open("cluster");
      browser.awaitText("#problems", "No problems");
      browser.click("#nodes button", "Stop… n3");
      page.confirm("Dev/Stop");
      browser.awaitText("#problems", "n3 does not answer");
      browser.click("#nodes button", "Replace… n3");
      page.confirm("member replace n3", "The replacement is recorded.");

      browser.awaitText("#problems", "The new member n3 waits for its node");
      browser.awaitTrue("document.querySelectorAll('#nodes tbody tr').length === 3");
      assertThat(browser.text("#problems"))
          .contains("One more failure stops the cluster", "an empty data directory")
          .doesNotContain("does not answer");
      page.looksRight("replacement");
      var status = Cluster.run(Cluster.quorate("status", "--endpoints=127.0.0.1:" + firstPort));
      assertThat(status.out()).as(status.err()).contains("lacking a replica: default");
      assertThat(status.err()).contains("One more failure stops the cluster");

      browser.click("#nodes button", "Start… n3");
      browser.awaitText("dialog", "an empty data directory");
      page.confirm("Dev/Start");
      browser.awaitText("#problems", "No problems");
      browser.awaitText("#summary", "3 of 3");
      assertThat(browser.problems()).isEmpty();
      dev.interrupt();
    }
  }

  @Test
  void consoleOutlivesTheLeaderThatServesIt(@TempDir Path directory) throws Exception {
    try (var dev = new Dev(directory, "--client-port=" + firstPort)) {
      dev.awaitReady();
      browser.open(originOf("n1"));
      var leader = awaitLeader();
      assertThat(stop(leader, "http://foreign.example")).contains("may not use the node");

      var page = new ConsolePage(browser, originOf(leader));
      page.open("cluster");
      browser.click("#nodes button", "Stop… " + leader);
      browser.awaitText("dialog", "you continue in the console of");
      // Confirms with the keyboard, because the helper for clicks queries the page afterwards, and
      // the browser may have left the page by then.
      browser.eval("document.querySelector('dialog .primary').focus()");
      browser.press("Enter");
      var last = leader.equals("n1") ? "n2" : "n1";
      browser.awaitVisit(originOf(last));
      page.awaitRow("#nodes", leader, "stopped");
      browser.awaitText("#problems", "One more failure stops the cluster");
      assertThat(awaitLeader()).isNotEqualTo(leader);
      assertThat(browser.text("#events")).doesNotContain("transferred");
      page.looksRight("failover");

      var other = leader.equals("n3") ? "n2" : "n3";
      browser.click("#nodes button", "Stop… " + other);
      page.confirm("Dev/Stop");
      browser.awaitText("#trouble", "No quorum");
      assertThat(stop(last, originOf(last))).contains("is the last running node");

      browser.click("#nodes button", "Start… " + leader);
      page.confirm("Dev/Start");
      browser.awaitText("#connection", "Live");
      assertThat(browser.problems()).isEmpty();
      dev.interrupt();
    }
  }
}
