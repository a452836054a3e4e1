package io.quorate.system.pages;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedNode;
import io.quorate.system.ByteCounter;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An operator and an owner look at six nodes in three zones, while one node dies and another is
/// drained. The console and the commands must give the same answers.
class OperatorIT {
  private static final List<String> ZONES = List.of("a", "a", "b", "b", "c", "c");
  private static final List<String> GROUPS = List.of("orders", "stock", "users");

  private final Cluster layout = Cluster.of(ZONES.size(), "operator");
  private final List<EmbeddedNode> nodes = new ArrayList<>();

  OperatorIT() throws IOException {}

  @BeforeEach
  void startNodes() {
    for (int node = 1; node <= layout.size(); node++) {
      var flags = layout.flags(node);
      flags.addAll(List.of("--zone=" + ZONES.get(node - 1), "--bcrypt-cost=4"));
      nodes.add(EmbeddedNode.launch(flags));
    }
    assertThat(nodes).allMatch(node -> node.awaitReady(PATIENCE));
  }

  @AfterEach
  void stopNodes() {
    nodes.forEach(EmbeddedNode::close);
    layout.close();
  }

  private Cluster.Ran run(String user, String... arguments) throws Exception {
    var command = Cluster.quorate(arguments);
    command.addAll(
        List.of("--endpoints=" + layout.endpoints(), "--user=" + user + ":" + Homes.PASSWORD));
    return Cluster.run(command);
  }

  private static void logIn(ConsolePage page, String user) {
    page.open("cluster");
    page.browser().type("#name", user);
    page.browser().type("#password", Homes.PASSWORD);
    page.browser().press("Enter");
  }

  private QuorateClient createGroups() {
    try (var anybody = nodes.getFirst().connect()) {

      anybody.auth().addUser("root", Homes.PASSWORD);
      anybody.auth().grantRole("root", "root");
      anybody.auth().enable();
    }
    var root =
        QuorateClient.builder()
            .endpoints(layout.endpoint(1))
            .user("root", Homes.PASSWORD)
            .retryFor(PATIENCE)
            .build();
    root.auth().addUser("ann", Homes.PASSWORD);
    GROUPS.forEach(name -> root.groups().create(name, "", GroupOptions.NONE.replicas(3)));
    root.groups().create("shop", "paxos", GroupOptions.NONE.replicas(3).owner("ann"));
    return root;
  }

  @Test
  void consoleAndStatusAnswerTheSameQuestions() throws Exception {
    try (var root = createGroups();
        var counter = root.replicate("visits", "zab", ByteCounter.type(1));
        var browser = Browser.start()) {
      counter.apply(new byte[1]);
      var page = new ConsolePage(browser, "http://" + layout.endpoint(1));
      logIn(page, "root");
      seeThatAllIsWell(page, root);
      changeSettings(page);
      nodes.removeLast().close();
      seeTheDeadNode(page);
      drain(page);

      browser.click("header button", "Log out root");
      logIn(page, "ann");
      seeOnlyTheHome(page, root);
      assertThat(browser.problems()).isEmpty();
    }
  }

  private void seeThatAllIsWell(ConsolePage page, QuorateClient root) throws Exception {
    var browser = page.browser();
    await().atMost(PATIENCE).until(() -> root.membership().changes().isSettled());
    page.awaitRow("#groups", "visits", "machine");
    var orders = root.inGroup("orders");
    await()
        .atMost(PATIENCE)
        .until(() -> {
          IntStream.range(0, 20).forEach(i -> orders.put("order/" + i, "paid"));
          return browser.text("#summary li:last-child .hint").matches("[^ ]+ in orders.*");
        });
    assertThat(browser.text("#nodes")).contains("%").doesNotContain("Replace");
    assertThat(browser.text("#rates .legend")).contains("all ");

    var ran = run("root", "status");
    assertThat(ran.err()).containsOnlyOnce("each node reports: auth is enabled");
    assertThat(run("ann", "status").err()).isEmpty();
    var status = ran.success();
    assertThat(status)
        .contains("6 of 6 nodes up, 6 groups with all replicas", "busiest, in calls/s: orders ")
        .doesNotContain("(zone)");
    assertThat(status.lines().skip(1).limit(6).map(line -> line.split(" +", -1)[1]))
        .containsExactly("n1", "n2", "n3", "n4", "n5", "n6");
    assertThat(run("root", "status", "--group=shop").success())
        .contains("(zone)")
        .containsPattern("leader.* \\d\\.\\d ");
  }

  @Test
  void commandsNameTheGroupThatIsDown() throws Exception {
    var endpoints = "--endpoints=" + layout.endpoints();
    try (var client = QuorateClient.connect(layout.endpoints())) {
      Cluster.run(Cluster.quorate("group", "create", "solo", "--replicas=1", endpoints)).success();
      for (int i = 0; i < 2; i++) {
        assertThat(Cluster.run(Cluster.quorate("status", "--group=solo", endpoints)).success())
            .as("a question for the status is no load")
            .doesNotContain("busiest");
      }
      var placement = client.membership().placement();
      long holder = placement.group("solo").orElseThrow().voters().getFirst();
      var name = placement.changes().node(holder).orElseThrow().member().name();
      nodes.get(Integer.parseInt(name.substring(1)) - 1).close();
    }

    assertThat(Cluster.run(Cluster.quorate("group", "list", endpoints)).success())
        .containsPattern("solo .* \\(none\\) +\\? +\\? ");
    for (var command : List.of("group describe solo", "hashkv --group=solo")) {
      assertThat(Cluster.run(Cluster.quorate((command + " " + endpoints).split(" "))).err())
          .as(command)
          .contains("no node with a replica of the group solo answers");
    }
    var machines = Cluster.run(Cluster.quorate("machine", "status", endpoints));
    assertThat(machines.exit()).isOne();
    assertThat(machines.err()).contains("The group solo is left out").doesNotContain("--force");
  }

  /// Gives a group four replicas, for which enough nodes remain when one node is down and another
  /// one is drained.
  private static void changeSettings(ConsolePage page) {
    var browser = page.browser();
    browser.click("#groups button", "Settings… of stock");
    browser.type("dialog [name=replicas]", "4");
    browser.type("dialog [name=quota]", "512");
    page.confirm(
        "group set stock --replicas=4 --quota=512MiB", "The settings of stock are changed.");
    page.awaitRow("#groups", "stock", "\t4\t", "of 512.0 MiB");
  }

  private void seeTheDeadNode(ConsolePage page) throws Exception {
    var browser = page.browser();
    browser.awaitText("#summary", "down: n6");
    browser.awaitText("#problems", "n6 does not answer: its replicas move in 9 min");
    page.awaitRow("#nodes", "n6", "down", "Replace");
    page.awaitRow("#groups", "default", "5 of 6");
    assertThat(browser.text("#summary li:nth-child(3)")).contains("lacking a replica", "default");

    var status = run("root", "status");
    assertThat(status.err()).contains("n6 does not answer: its replicas move in 9 min");
    assertThat(status.out())
        .contains("5 of 6 nodes up", "lacking a replica: default", "(zone)")
        .containsPattern("n6 has been down for \\d+ s");
  }

  private void drain(ConsolePage page) throws Exception {
    page.browser().click("#nodes button", "Drain… n1");
    page.confirm("member drain n1", "The drain has begun.");
    page.awaitRow("#past-moves", "n1", "n2", "n1 is drained");
    page.awaitRow("#nodes", "n1", "learner", "drained", "End drain");
    page.looksRight("operator");

    var status = run("root", "status").out();
    assertThat(status).containsPattern("move \\d+ s ago: \\w+ from n1 to n2 \\(n1 is drained\\)");
    assertThat(status).as("terms count from 1 in each era").doesNotContainPattern(" \\d{10} ");
  }

  private void seeOnlyTheHome(ConsolePage page, QuorateClient root) throws Exception {
    var browser = page.browser();
    await()
        .atMost(PATIENCE)
        .until(() ->
            root.membership()
                .placement()
                .group("shop")
                .filter(
                    shop -> shop.voters().equals(shop.plannedVoters()) && shop.learners().isEmpty())
                .isPresent());
    browser.awaitText("#problems", "voters of shop answer");
    browser.awaitTrue("document.querySelectorAll('#nodes tbody tr').length === 3");
    assertThat(browser.text("main")).doesNotContain("member replace", "orders", "Disk", "Requests");
    assertThat(browser.text("#nodes [data-label=Node]")).doesNotContain("n1");
    assertThat(browser.text("header")).contains("n1").doesNotContain("Map");
    page.looksRight("owner");
  }
}
