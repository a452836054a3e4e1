package io.quorate.system.pages;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.quorate.ActivityRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.ReservedRange;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.client.GroupOptions;
import io.quorate.client.GroupStatus;
import io.quorate.client.Member;
import io.quorate.client.ProtocolSwitch;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// The console's views of the cluster and of locks, and its actions, with three nodes.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
  @AutoClose private final Browser browser = Browser.start();
  @AutoClose private final EmbeddedCluster cluster = EmbeddedCluster.builder().nodes(3).start();
  @AutoClose private final QuorateClient client = cluster.connect();
  private final ConsolePage page = ConsolePage.of(browser, cluster);

  ConsoleIT() throws Exception {}

  @BeforeAll
  void createGroup() {
    client.groups().create("orders", "paxos");
  }

  @AfterEach
  void pageHasNoErrorsAndUsesOnlyItsNode() {
    assertThat(browser.problems()).isEmpty();
    assertThat(browser.requests()).allMatch(url -> url.startsWith(page.origin() + "/"));
  }

  private GroupStatus orders() {
    return client.groups().list().stream()
        .filter(group -> group.name().equals("orders"))
        .findFirst()
        .orElseThrow();
  }

  private String nameOf(int node) {
    var url = "http://" + cluster.addresses().get(node - 1);
    return client.membership().list().stream()
        .filter(member -> member.clientUrls().contains(url))
        .findFirst()
        .orElseThrow()
        .name();
  }

  @Test
  @Tag(Suite.DOOR)
  void clusterViewShowsNodesGroupsAndRates() throws Exception {
    browser.open(page.origin() + "/");
    browser.awaitText("#problems", "No problems");
    for (var member : client.membership().list()) {
      page.awaitRow("#nodes", member.name(), Long.toHexString(member.nodeId()), "up", "none");
    }
    page.awaitRow("#groups", "orders");
    page.awaitRow("#events", "orders");
    page.awaitRow("#nodes", "http://" + cluster.addresses().getLast(), "for ", "heap", "B free");
    page.awaitRow("#groups", "default", "of 2.0 GiB");
    assertThat(browser.text("#nodes")).doesNotContain("Stop");
    var stop = "fetch('../quorate/v1/Dev/Stop', {method: 'POST'}).then(answer => answer.text())";
    assertThat(browser.eval(stop).getAsString()).contains("only quorate dev");

    try (var other = QuorateClient.connect(cluster.addresses().getLast())) {
      await()
          .atMost(PATIENCE)
          .until(() -> {
            other.put("load", "1");
            other.get("load");
            var ofOther =
                browser
                    .text("#rates .legend")
                    .lines()
                    .filter(line -> line.startsWith(nameOf(3) + " "));
            return ofOther.filter(line -> line.matches("\\S+ [\\d.,]*[1-9][\\d.,]*")).count() == 4;
          });
    }
    page.looksRight("cluster");
  }

  @Test
  void nodeReportsTheEarlierRequestsOfAnother() {
    try (var asked = Node.at(cluster.addresses().getFirst());
        var other = QuorateClient.connect(cluster.addresses().get(1))) {
      IntStream.range(0, 7).forEach(i -> other.delete("missing"));
      var name = nameOf(2);
      long id =
          client.membership().list().stream()
              .filter(member -> member.name().equals(name))
              .findFirst()
              .orElseThrow()
              .nodeId();
      await()
          .atMost(PATIENCE)
          .until(() ->
              GroupsGrpc.newBlockingStub(asked.channel())
                      .activity(ActivityRequest.getDefaultInstance())
                      .getNodesList()
                      .stream()
                      .filter(node -> node.getId() == id)
                      .flatMap(node -> node.getSamplesList().stream())
                      .mapToInt(sample -> sample.getWrites().getCount())
                      .sum()
                  >= 7);
    }
  }

  @Test
  void groupsShowTheirRulesForHistory() throws Exception {
    page.open("cluster");
    page.awaitRow("#groups", "orders", "history: what fits");
    Map.of(
            "90 min", GroupOptions.NONE.retain(Duration.ofMinutes(90)),
            "1,000 revisions", GroupOptions.NONE.retainRevisions(1_000),
            "all", GroupOptions.NONE.retain(Duration.ZERO))
        .forEach((rule, options) -> {
          client.groups().configure("orders", options);
          page.awaitRow("#groups", "orders", "history: " + rule);
        });
    client.groups().configure("orders", GroupOptions.NONE.retainByFlags());
  }

  @Test
  void loadShowsWhereTransactionsConflict() throws Exception {
    page.open("load");
    var orders = client.inGroup("orders");
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(() -> {
          var transaction = client.begin();
          var _ = transaction.in("orders").get("stock/apples");
          orders.put("stock/apples", "2");
          transaction.put("sold/1", "an apple");
          assertThat(transaction.commit()).isFalse();
          assertThat(browser.text("#load-group tr:has(.badge) [data-label=Group]"))
              .isEqualTo("orders");
          assertThat(browser.text("#load-prefix tr:has(.badge) [data-label=Prefix]"))
              .isEqualTo("stock/");
        });
    page.looksRight("conflicts");
  }

  /// The two names differ only in case, so one snapshot needs a suffix.
  @Test
  void groupIsCreatedAndABackupIsSaved(@TempDir Path folder) throws Exception {
    page.open("cluster");
    browser.click("#groups button", "Create group");
    browser.type("dialog input", "Default");
    page.confirm("quorate group create Default --protocol raft", "is created");
    client.inGroup("Default").put("large", "x".repeat(1_000_000));

    browser.click("#groups button", "Save backup");
    var archive = page.download("--all-groups");
    Cluster.run(
            List.of(
                "tar", "-xf", archive.toString(), "-C", folder.toString(), "--strip-components=1"))
        .success();
    assertThat(Cluster.run(Cluster.quorate("snapshot", "status", folder.toString())).success())
        .contains("default", "Default", "orders");
    assertThat(folder.resolve("Default~1.db")).exists();
    client.groups().delete("Default");
  }

  /// One of the two moves starts at a leader that is not the console's node.
  @Test
  void leaderIsMovedFromAnyNode() {
    page.open("cluster");
    for (int move = 0; move < 2; move++) {
      browser.click("#groups button", "Move leader… of orders");
      browser.awaitTrue("document.activeElement.matches('dialog select')");
      if (browser.text("dialog option:checked").equals(nameOf(1))) {
        browser.press("ArrowDown");
      }
      var name = browser.text("dialog option:checked");
      page.confirm("quorate move-leader %s --group orders".formatted(name), "leads orders");
      page.awaitRow("#events", "orders", name + " is the leader");
      browser.awaitText("#groups tr:last-child [data-label=Leader]", name);
      assertThat(client.membership().list())
          .anyMatch(each -> each.name().equals(name) && each.nodeId() == orders().leaderNodeId());
    }
  }

  @Test
  void protocolIsSwitchedOnlyAfterConfirmation() throws Exception {
    page.open("cluster");
    browser.click("#groups button", "Switch protocol… of orders");
    browser.awaitText("dialog .command", "quorate protocol switch raft --group orders");
    browser.press("Escape");
    browser.awaitTrue("!document.querySelector('dialog')");
    assertThat(orders().protocol()).isEqualTo("paxos");

    browser.press("Enter"); // the focus is back on the button
    browser.awaitTrue("document.activeElement.matches('dialog select')");
    browser.press("ArrowDown");
    page.looksRight("dialog");
    page.confirm("quorate protocol switch zab --group orders", "uses Zab now");
    page.awaitRow("#groups", "orders", "Zab");
    page.awaitRow("#events", "is the leader in epoch", "switched from Multi-Paxos to Zab");
    assertThat(orders().protocol()).isEqualTo("zab");
  }

  @Test
  void switchTurnsOffTheOptionsOfTheOldProtocol() {
    client.groups().create("leased", "raft");
    client
        .groups()
        .switchProtocol("leased", ProtocolSwitch.to("raft").leaderLease(Duration.ofMillis(200)));
    page.open("cluster");
    page.awaitRow("#groups", "leased", "leases of 200 ms");
    browser.click("#groups button", "Switch protocol… of leased");
    page.confirm("quorate protocol switch paxos --leader-lease=0", "uses Multi-Paxos now");
    client.groups().delete("leased");
  }

  @Test
  void locksElectionsAndLeasesAreShownAndALockIsBroken() throws Exception {
    page.open("locks?group=orders");
    browser.awaitText("#locks", "No lock is held");
    browser.awaitText("#leases", "There is no lease");
    page.looksRight("locks-empty");

    var orders = client.inGroup("orders");
    long lease = orders.leases().grant(600, Long.MAX_VALUE - 2).id();
    var queue = "quorate/lock/it's%2Fmine/";
    long token = orders.put(Put.of(queue + "b", "<i>first</i>").lease(lease)).revision();
    orders.put(Put.of(queue + "a", "second").lease(lease));
    orders.put("quorate/lock/shared/read-1", "reader 1");
    orders.put("quorate/lock/shared/read-2", "reader 2");
    orders.put("quorate/lock/shared/1", "writer");
    orders.put(Put.of("quorate/election/scheduler/1", "host-7").lease(lease));
    page.awaitRow("#locks", "it's/mine", "<i>first</i>", "" + token, "of 10 min", "second");
    page.awaitRow("#locks", "read lock", "writer");
    assertThat(browser.text("#locks [data-label=Holder]").lines())
        .containsExactly("<i>first</i>", "reader 1", "reader 2");
    page.awaitRow("#elections", "scheduler", "host-7");
    page.awaitRow("#leases", "7ffffffffffffffd", queue + "a");
    page.looksRight("locks");

    browser.click("#locks button", "mine");
    page.confirm("quorate locks '--break=it'\\''s/mine' --group orders", "is broken");
    assertThat(orders.get(queue + "b")).isEmpty();
    browser.awaitText("#locks [data-label=Holder]", "second");

    browser.click("#locks button", "mine");
    browser.awaitText("dialog", "Break the lock");
    orders.delete(queue + "a");
    orders.put(queue + "a", "third");
    page.confirm("quorate locks", "The holder has changed");
    assertThat(orders.get(queue + "a")).isPresent();
  }

  @Test
  void openTransactionsAreShown() {
    page.open("locks");
    browser.awaitText("#transactions", "No transaction has locked keys");
    try (var node = Node.at(cluster.addresses().getFirst())) {
      awaitReservation(
          client,
          node,
          () ->
              assertThat(browser.text("#transactions")).contains("prepared", "default: reserved/"));
    }
  }

  /// A reservation lasts two seconds, so this keeps making new ones until a check passes.
  static void awaitReservation(QuorateClient client, Node node, Runnable check) {
    long lease = client.leases().grant(Duration.ofMinutes(5)).id();
    var open = OpenSessionRequest.newBuilder().setLeaseId(lease).build();
    var session = SessionsGrpc.newBlockingStub(node.channel()).open(open).getSession();
    var number = new AtomicInteger();
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          reserve(node, session, number.incrementAndGet());
          check.run();
        });
  }

  private static void reserve(Node node, String session, int number) {
    var metadata = new Metadata();
    metadata.put(
        Metadata.Key.of("quorate-session", Metadata.ASCII_STRING_MARSHALLER),
        session + "/" + number);
    var range = ReservedRange.newBuilder().setKey(ByteString.copyFromUtf8("reserved/" + number));
    var part = ReservedPart.newBuilder().setGroup("default").addRanges(range);
    var _ =
        TransactionsGrpc.newBlockingStub(node.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
            .reserve(ReserveRequest.newBuilder().addParts(part).build());
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void pageSaysWhenItsNodeIsCutOffOrLost() throws Exception {
    var third = nameOf(3);
    page.open("cluster");
    browser.awaitText("#connection", "Live");

    cluster.stop(3);
    browser.awaitText("#problems", third + " does not answer");
    browser.awaitText("#problems", "quorate member replace " + third);
    browser.awaitText("#problems", "One more failure stops the cluster");
    page.awaitRow("#nodes", third, "down", "unknown");
    page.looksRight("one-down");

    cluster.stop(2);
    browser.awaitText("#trouble", "No quorum");
    assertThat(browser.text("#connection")).doesNotContain("Live");
    browser.awaitText("#problems", "This node reaches no majority");
    assertThat(browser.text("#connection")).doesNotContain("Live");
    assertThat(browser.text("#problems")).doesNotContain("member replace");
    page.looksRight("no-quorum");

    cluster.stop(1);
    browser.awaitText("#trouble", "Node lost");
    browser.awaitText("#groups", "Not current");
    assertThat(browser.text("#trouble a")).contains(third);
    page.looksRight("lost");

    cluster.nodes().forEach(cluster::restart);
    browser.awaitText("#problems", "No problems");
    browser.awaitTrue("!document.querySelector('#trouble, .old')");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void memberIsReplaced() {
    var third = nameOf(3);
    var before = client.membership().list().stream().map(Member::nodeId).toList();
    cluster.stop(3);
    page.open("cluster");
    browser.awaitText("#changes", "No member or protocol is changing");
    browser.awaitText("#connection", "Live");
    browser.click("#nodes button", "Replace… " + third);
    page.confirm("quorate member replace " + third, "The replacement is recorded");
    page.awaitRow("#changes", third, "waits for its node");
    assertThat(client.membership().list()).anyMatch(member -> !before.contains(member.nodeId()));
  }
}
