package io.quorate.system.pages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.KeyRange;
import io.quorate.client.Permission;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.zookeeper.TreeCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A tree in the console of a node that has no replica of it.
class TreeConsoleIT {
  private static final String HASH = "cDqRkq1qCwMGE1fTqRB9ZTlW8RY=";

  private static Cluster cluster;
  private static Browser browser;
  private static ConsolePage page;
  private static ZooKeeper client;
  private static int forwarding;

  @BeforeAll
  static void start() throws Exception {
    cluster = Cluster.of(2, "console-tree", "--bcrypt-cost=4");
    var addresses = List.of("127.0.0.1:" + FreePorts.next(), "127.0.0.1:" + FreePorts.next());
    for (int node = 1; node <= 2; node++) {
      cluster.addFlag(
          node,
          "--listen-zookeeper-urls=tcp://%s/solr?user=root".formatted(addresses.get(node - 1)));
    }
    cluster.startAll().command("group", "create", "solr", "--replicas=1").success();
    Homes.create(cluster);
    try (var root = Homes.connect(cluster, "root")) {
      root.auth().addRole("reader");
      root.inGroup("solr")
          .auth()
          .grantPermission("reader", Permission.Access.READ, KeyRange.prefix("/public"));
      root.auth().addUser("ann", Homes.PASSWORD);
      root.auth().grantRole("ann", "reader");
    }
    browser = Browser.start();
    page = new ConsolePage(browser, "http://" + cluster.endpoint(1));
    open("cluster", "root");
    page.awaitRow("#groups", "solr");
    await().until(() -> leaderOfTree().matches("n\\d"));
    forwarding = leaderOfTree().equals("n1") ? 2 : 1;
    page = new ConsolePage(browser, "http://" + cluster.endpoint(forwarding));
    client = TreeCluster.connect(addresses.get(forwarding - 1));
  }

  private static String leaderOfTree() {
    return browser.text("#groups tbody tr:last-child [data-label=Leader]");
  }

  @AfterEach
  void pageHadNoErrors() {
    assertThat(browser.problems()).isEmpty();
  }

  @AfterAll
  static void stop() throws Exception {
    try (var _ = cluster;
        var _ = browser) {
      if (client != null) {
        client.close();
      }
    }
  }

  private static void open(String fragment, String user) {
    page.open(fragment);
    browser.type("#name", user);
    browser.type("#password", Homes.PASSWORD);
    browser.press("Enter");
    browser.awaitText("header button", "Log out " + user);
  }

  private static void find(String path, String button) {
    browser.type("#search input", path);
    browser.click("#search button", button);
  }

  private static void create(String path, String data, CreateMode mode) throws Exception {
    client.create(path, data.getBytes(UTF_8), Ids.OPEN_ACL_UNSAFE, mode);
  }

  private static void awaitStatOf(String path) throws Exception {
    var stat = client.exists(path, false);
    browser.awaitText("#znode h2", path);
    await()
        .untilAsserted(() ->
            assertThat(browser.text("#stat :is(dt, dd)").replace('\n', ' '))
                .contains(
                    "cZxid 0x%x ".formatted(stat.getCzxid()),
                    "mZxid 0x%x ".formatted(stat.getMzxid()),
                    "pZxid 0x%x cversion %s dataVersion %s aclVersion %s ephemeralOwner 0x%x dataLength %s "
                        .formatted(
                            stat.getPzxid(),
                            stat.getCversion(),
                            stat.getVersion(),
                            stat.getAversion(),
                            stat.getEphemeralOwner(),
                            stat.getDataLength()))
                .endsWith("numChildren " + stat.getNumChildren()));
  }

  @Test
  void znodesShowTheirStatAclAndOwner() throws Exception {
    create("/app", "{\"shards\":2}", CreateMode.PERSISTENT);
    create("/app/locks", "", CreateMode.CONTAINER);
    create("/app/locks/first", "", CreateMode.PERSISTENT);
    create("/app/leader", "host-1:8983", CreateMode.EPHEMERAL);
    create("/app/gone", "", CreateMode.PERSISTENT);
    client.delete("/app/gone", -1);
    client.create(
        "/app/cache", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 10_800_000);
    client.setData("/app/leader", "{\"url\":\"host-2:8983\"}".getBytes(UTF_8), -1);
    var acl =
        Arrays.asList(
            new ACL(Perms.ALL, new Id("digest", "solr:" + HASH)),
            new ACL(Perms.READ | Perms.CREATE, new Id("ip", "127.0.0.0/8")));
    client.setACL("/app/leader", acl, -1);
    var session = "0x" + Long.toHexString(client.getSessionId());

    open("keys?group=solr", "root");
    awaitStatOf("/");
    browser.click("#children a", "app");
    awaitStatOf("/app");
    page.awaitRow("#children", "locks", "container");
    browser.click("#children a", "cache");
    browser.awaitText("#znode", "TTL of 3 h");
    browser.awaitText("#stat", "0 (null)");
    browser.click("#children a", "leader");
    awaitStatOf("/app/leader");
    browser.awaitText("#znode", session + ", which has 1 ephemeral and a timeout of 30 s.");
    page.awaitRow("#acl", "digest", "solr", "read, write, create, delete, admin");
    page.awaitRow("#acl", "ip", "127.0.0.0/8", "read, create");
    assertThat(browser.eval("document.body.innerHTML").getAsString()).doesNotContain(HASH);
    assertThat(browser.text("main button").lines())
        .containsExactly(
            "Find", "Open znode", "Export data…", "Measure the group", "Measure this prefix");
    page.looksRight("tree");

    find("stat/app//leader", "Open znode");
    browser.awaitText("#znode", "This znode does not exist");
    find("/zookeeper/config", "Open znode");
    awaitStatOf("/zookeeper/config");

    browser.click("header a", "Locks");
    page.awaitRow("#leases", session, "/app/leader");
    assertThat(browser.text("#leases a")).isEqualTo("/app/leader");
    browser.click("#leases a");
    awaitStatOf("/app/leader");
    client.delete("/app/leader", -1);
    browser.awaitText("#znode", "This znode does not exist");
  }

  @Test
  void manyChildrenHavePages() throws Exception {
    create("/queue", "", CreateMode.PERSISTENT);
    var creates = new ArrayList<Op>();
    IntStream.range(10_000, 15_000)
        .mapToObj(
            n -> Op.create("/queue/job-" + n, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
        .forEach(creates::add);
    client.multi(creates);
    create("/queue/job-10000/step", "", CreateMode.PERSISTENT);

    open("keys?group=solr&prefix=/queue/", "root");
    browser.awaitText("#children .pager", "5,000 children");
    assertThat(browser.count("#children tbody tr")).isEqualTo(25);
    browser.click("#children button", "Next");
    browser.awaitText("#children tbody tr:first-child", "job-10025");
    browser.awaitText("#children .pager", "5,000 children");
    browser.click("#children button", "Previous");
    browser.awaitText("#children tbody tr:first-child", "job-10000");
    open("keys?group=solr&prefix=/queue/&from=/queue/job-10050", "root");
    browser.click("#children button", "Previous");
    browser.awaitText("#children tbody tr:first-child", "job-10025");
    find("/queue/job-1499", "Find");
    browser.awaitText("#children .pager", "10 children with this prefix");
  }

  @Test
  void oddNamesAndDataStayText() throws Exception {
    var name = "<img src=x onerror=alert(1)> ü&#?%\\\u202e";
    var binary = new byte[900_000];
    Arrays.fill(binary, (byte) 0xff);
    create("/odd", "<b>bold", CreateMode.PERSISTENT);
    create("/odd/" + name, "", CreateMode.PERSISTENT);
    client.create("/odd/" + name + "/blob", binary, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

    open("keys?group=solr&prefix=/odd/", "root");
    browser.awaitText("#value", "<b>bold");
    browser.click("#children a", "<img src=x onerror=alert(1)> ü&#?%\\\\\\xe2\\x80\\xae");
    browser.click("#children a", "blob");
    browser.awaitText("#value", "\\xff\\xff");
    browser.awaitText("#znode", "This is the beginning");
    assertThat(browser.count("main img, main b")).isZero();
    page.looksRight("tree-odd");
  }

  @Test
  void largestPrefixesArePaths() throws Exception {
    create("/large", "", CreateMode.PERSISTENT);
    create("/large/shards", "", CreateMode.CONTAINER);
    create("/large/shards/one", "x".repeat(10_240), CreateMode.PERSISTENT);
    create("/large/shards/two", "", CreateMode.EPHEMERAL);

    open("keys?group=solr&prefix=/large/", "root");
    browser.click("#sizes button", "Measure this prefix");
    browser.awaitText("#sizes .total", "3 znodes with the prefix /large/");
    assertThat(browser.text("#sizes .by-bytes a").lines())
        .containsExactly(
            "/large/shards/", "/large/shards/one", "/large/shards", "/large/shards/two");
    page.looksRight("tree-sizes");
  }

  @Test
  void userSeesOnlyWhatItMayRead() throws Exception {
    create("/public", "for all", CreateMode.PERSISTENT);

    open("keys?group=solr", "ann");
    browser.awaitText("#children", "may not list these znodes");
    browser.awaitText("#znode", "may not read its data");
    find("/public", "Open znode");
    browser.awaitText("#value", "for all");
    browser.awaitText("#znode", "may not read its Stat and ACL");
    browser.click("#sizes button", "Measure the group");
    browser.awaitText("#sizes", "Only root and the owner");
  }

  /// The console sends no writes, and this view reads no keys.
  @Test
  void chartsCountTheCallsAtTheNodeOfTheClient() throws Exception {
    create("/busy", "", CreateMode.PERSISTENT);
    open("cluster", "root");
    var busy = "n%s [\\d.,]*[1-9][\\d.,]*".formatted(forwarding);
    await()
        .untilAsserted(() -> {
          client.setData("/busy", client.getData("/busy", false, null), -1);
          assertThat(browser.text("#rates .legend").lines().filter(line -> line.matches(busy)))
              .hasSize(4);
        });
  }
}
