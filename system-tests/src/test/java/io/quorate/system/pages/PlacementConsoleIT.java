package io.quorate.system.pages;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedNode;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The console of a cluster with placement: the map, and the other views at a node that lacks a
/// replica.
class PlacementConsoleIT {
  /// The zones of the nodes. The last name contains HTML, which must not become an element of the
  /// page.
  private static final List<String> ZONES = List.of("a", "a", "b", "<b>c</b>");

  /// Answers the page's calls as a cluster of 64 nodes with 1,000 groups would. Each hundredth
  /// group moves, and the last node is down.
  private static final String LARGE_CLUSTER =
      """
      (() => {
        const id = n => String(1 + n % 64);
        const nodes = Array.from({length: 64}, (_, n) =>
          ({id: id(n), name: `quorate-${n}`, zone: `eu-west-1${'abc'[n % 3]}`, is_up: n < 63}));
        const placements = Array.from({length: 1000}, (_, g) => {
          const voters = [0, 1, 2].map(n => id(7 * g + n));
          const planned_voters = g % 100 == 2 ? [...voters.slice(1), id(7 * g + 3)] : voters;
          return {group: `tenant-${g}`, replicas: 3, voters, planned_voters};
        });
        const groups = placements.map(each => ({name: each.group, leader_node_id: each.voters[1]}));
        const real = fetch;
        window.fetch = async (url, request) =>
          url.endsWith('Members/Changes') ? Response.json({nodes, placements, group_count: 1000})
          : url.endsWith('Groups/List') ? Response.json({groups}) : real(url, request);
      })()
      """;

  private final List<EmbeddedNode> nodes = new ArrayList<>();

  @BeforeEach
  void startNodes() throws IOException {
    try (var layout = Cluster.of(ZONES.size(), "console-placement")) {
      for (int node = 1; node <= layout.size(); node++) {
        var flags = layout.flags(node);
        flags.add("--zone=" + ZONES.get(node - 1));
        nodes.add(EmbeddedNode.launch(flags));
      }
    }
    assertThat(nodes).allMatch(node -> node.awaitReady(PATIENCE));
  }

  @AfterEach
  void stopNodes() {
    nodes.forEach(EmbeddedNode::close);
  }

  @Test
  void showsPlacedGroupsAtANodeThatLacksThem() throws Exception {
    try (var client = nodes.getFirst().connect();
        var browser = Browser.start()) {
      var page = new ConsolePage(browser, "http://" + nodes.getFirst().address());
      client.groups().create("orders", "", GroupOptions.NONE.replicas(3));
      findGroupThatNeedsAZone(page);
      client.membership().drain("n1");
      seeTheDrain(browser);
      useOtherViews(page);
      nodes.removeLast().close();
      seeTheLostZone(page);
      seeLargeCluster(page);
      while (nodes.size() > 1) {
        nodes.removeLast().close();
      }
      seeGroupWithoutVoters(page);
      assertThat(browser.problems()).isEmpty();
    }
  }

  /// Zone `a` has two of the four voters of `default`.
  private static void findGroupThatNeedsAZone(ConsolePage page) {
    var browser = page.browser();
    page.open("map");
    browser.awaitText("#map .zones", "<b>c</b>");
    page.awaitRow("#map", "orders");
    browser.awaitText("#zones", "1 group would not survive its loss");
    browser.click("#zones button", "the groups that need a");
    browser.awaitTrue("document.querySelectorAll('#map tbody tr').length === 1");
    page.awaitRow("#map", "default", "needs a");
    browser.press("Home");
  }

  private static void seeTheDrain(Browser browser) {
    awaitMark(browser, "default on n1: learner");
    browser.awaitText("#map thead", "drained");
    browser.awaitTrue("!document.querySelector('#zones .warn')");
    browser.awaitTrue("!document.querySelector('[title^=\"orders on n1\"]')");
    browser.awaitTrue("document.querySelector('[title^=orders] .leader')");
  }

  private static void awaitMark(Browser browser, String title) {
    browser.awaitTrue("document.querySelector('#map td[title=\"%s\"]')".formatted(title));
  }

  /// The node of the page is drained.
  private static void useOtherViews(ConsolePage page) throws Exception {
    var browser = page.browser();
    try (var orders = QuorateClient.builder().endpoints(page.origin()).group("orders").build()) {
      orders.put("first", "one");
      page.open("keys?group=orders&key=first");
      browser.awaitText("#key", "one");
      orders.put("second", "two");
      page.awaitRow("#listing", "second");
      browser.click("header a", "Locks");
      try (var _ = orders.lock("ledger").acquire()) {
        page.awaitRow("#locks", "ledger");
      }
    }
    browser.click("header a", "Cluster");
    page.awaitRow("#nodes", "n1", "zone a", "learner", "drained");
    page.awaitRow("#groups", "orders", "of 2.0 GiB");
    browser.click("#groups button", "Move leader… of orders");
    browser.awaitText("dialog .command", "move-leader");
    assertThat(browser.text("dialog option").lines()).hasSize(2).doesNotContain("n1");
    page.confirm("move-leader", "leads orders now");
    browser.click("#groups button", "Create group");
    browser.type("dialog [name=name]", "stock");
    browser.type("dialog [name=replicas]", "3");
    page.confirm("--replicas=3", "The group stock is created.");
    browser.click("#groups button", "Save backup");
    assertThat(Cluster.run(List.of("tar", "-tf", page.download("--all-groups").toString())).out())
        .contains("orders.db", "stock.db");
  }

  private static void seeTheLostZone(ConsolePage page) throws Exception {
    var browser = page.browser();
    browser.awaitText("#problems", "One more failure stops the cluster");
    browser.awaitText("#problems", "One more failure can stop orders, stock");
    page.looksRight("placed-cluster");
    browser.click("header a", "Map");
    browser.awaitText("#zones", "1 down");
    browser.awaitText("#zones", "so 3 groups would not survive its loss now");
    page.looksRight("map");
  }

  private static void seeGroupWithoutVoters(ConsolePage page) {
    page.open("cluster");
    page.awaitRow("#groups", "orders", "none", "unknown", "0 of 3");
    page.browser().awaitText("#trouble", "No quorum");
  }

  private static void seeLargeCluster(ConsolePage page) throws Exception {
    var browser = page.browser();
    browser.eval(LARGE_CLUSTER);
    browser.awaitText("#map .pager", "1 to 25 of 1,000");
    awaitMark(browser, "tenant-2 on quorate-14: loses its vote");
    awaitMark(browser, "tenant-2 on quorate-17: gains a vote");
    awaitMark(browser, "tenant-2 on quorate-15: leader");
    page.awaitRow("#moves", "tenant-2", "quorate-14", "quorate-17");
    page.looksRight("large-map");
    assertThat(
            browser
                .eval("(e => e.scrollWidth - e.clientWidth)(map.querySelector('.scroller'))")
                .getAsInt())
        .as("all nodes fit a wide window")
        .isZero();
    browser.click("#map button", "Next");
    browser.awaitText("#map .pager", "26 to 50");
    browser.type("#map input", "tenant-99");
    browser.awaitTrue("document.querySelectorAll('#map tbody tr').length === 11");
  }
}
