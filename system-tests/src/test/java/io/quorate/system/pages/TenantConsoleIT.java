package io.quorate.system.pages;

import static io.quorate.system.Homes.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ByteSequence;
import io.quorate.client.GroupOptions;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// What the users of tenants see in the console, and what remains when they lose a right.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TenantConsoleIT {
  @AutoClose private final Browser browser = Browser.start();

  @AutoClose
  private final EmbeddedCluster cluster =
      EmbeddedCluster.builder().nodes(3).rootPassword(PASSWORD).start();

  @AutoClose private final QuorateClient root = cluster.connect();
  private final ConsolePage page = ConsolePage.of(browser, cluster);

  TenantConsoleIT() throws Exception {}

  @AfterEach
  void pageHasNoErrors() {
    assertThat(browser.problems()).isEmpty();
  }

  private QuorateClient createTenant(String group, String owner) {
    root.auth().addUser(owner, PASSWORD);
    root.groups().create(group, "", GroupOptions.NONE.owner(owner));
    return root.inGroup(group);
  }

  private void open(String fragment, String user) {
    page.open(fragment);
    page.logIn(user, PASSWORD);
  }

  @Test
  void ownerManagesTheUsersAndRolesOfItsTenant() throws Exception {
    createTenant("shop", "ann").put("orders/1", "paid");
    root.auth().addRole("of-cluster");
    open("users", "ann");
    browser.click("#roles button", "Add role");
    browser.type("dialog input", "orders");
    page.confirm("quorate role add orders");
    browser.click("#roles button", "Grant permission… to orders");
    browser.type("dialog input", "orders/");
    page.confirm("--prefix orders read orders/ --group shop");
    browser.click("#users button", "Add user");
    browser.type("dialog [name=name]", "app");
    browser.type("dialog [name=password]", PASSWORD);
    page.confirm("quorate user add app");
    browser.click("#users button", "Grant role… to app");
    page.choose("role", "orders");
    page.confirm("quorate user grant-role app orders");
    page.awaitRow("#users", "logs in as app@shop", "orders");
    assertThat(browser.count("#users [aria-label='Delete… ann']")).isZero();
    assertThat(browser.text("main")).doesNotContain("of-cluster");
    page.looksRight("tenant-users");

    open("keys", "app@shop");
    browser.awaitText("#listing", "Your roles let you read");
    page.looksRight("readable");
    browser.click("#listing li a", "the prefix orders/");
    page.awaitRow("#listing", "paid");
    assertThat(browser.text("#group option")).isEqualTo("shop");
    assertThat(browser.text("header")).doesNotContain("Map");

    open("users", "root");
    page.awaitRow("#roles", "orders@shop", "read the prefix orders/", "in shop");
    page.looksRight("all-users");
    browser.click("#users button", "Grant role… to app@shop");
    assertThat(browser.text("dialog option")).isEqualTo("Choose a role\nroot@shop");
    browser.click("dialog .primary");
    assertThat(browser.text("dialog [role=status]")).isEmpty();
    assertThat(root.auth().rolesOf("app@shop")).containsExactly("orders@shop");
    page.looksRight("grant-role");
    page.choose("role", "root@shop");
    page.confirm("quorate user grant-role app@shop root@shop");
    open("users", "app@shop");
    page.awaitRow("#users", "ann", "owner of shop");
    assertThat(browser.count("#users [aria-label$=' ann']")).isZero();
  }

  @Test
  void userLearnsThatItsOwnChangeHasEndedItsLogin() throws Exception {
    createTenant("wiki", "wes");
    root.auth().addUser("admin@wiki", PASSWORD);
    root.auth().grantRole("admin@wiki", "root@wiki");
    open("users", "admin@wiki");
    browser.click("#users button", "Change password… of admin");
    browser.type("dialog input", "another");
    browser.press("Enter");
    browser.awaitText("#login", "Your password is changed. Log in with the new one.");
    page.looksRight("own-password");

    page.logIn("admin@wiki", "another");
    root.auth().changePassword("admin@wiki", PASSWORD);
    browser.awaitText("#login", "Your login has ended");

    page.logIn("admin@wiki", PASSWORD);
    browser.click("#users button", "Delete… admin");
    browser.click("dialog .primary");
    browser.awaitText("#login", "Your user is deleted.");
  }

  @Test
  void formerOwnerSeesNothingOfItsHome() throws Exception {
    createTenant("blog", "bob").put("draft", "classified");
    root.auth().addUser("heir", PASSWORD);
    open("keys?key=draft", "bob");
    browser.awaitText("#value", "classified");
    root.groups().configure("blog", GroupOptions.NONE.owner("heir"));
    browser.awaitText("#explanation", "has another owner");
    page.awaitGone("classified");
    assertThat(browser.count("#trouble")).isZero();
    page.looksRight("former-owner");

    root.groups().create("diary", "", GroupOptions.NONE.owner("bob"));
    browser.awaitText("#listing", "This group has no keys yet");
  }

  @Test
  void revokedRoleLeavesNoReportMatchOrChange() {
    root.auth().addUser("eve", PASSWORD);
    root.auth().grantRole("eve", "root");
    root.put("old-classified/pay", "1");
    open("keys?prefix=pay", "eve");
    browser.awaitText("#feed", "✓ watching");
    root.put("pay-classified", "1");
    browser.click("#sizes button", "Measure the group");
    for (var section : new String[] {"#feed", "#sizes", "#matches"}) {
      browser.awaitText(section, "classified");
    }
    root.auth().revokeRole("eve", "root");
    page.awaitGone("classified");
  }

  @Test
  void warningOfAQuotaLeadsToTheLargestPrefixes() throws Exception {
    var logs = createTenant("logs", "lea");
    root.groups().configure("logs", GroupOptions.NONE.quota(1 << 20));
    var random = new Random(1);
    for (int i = 0; i < 9; i++) {
      var incompressible = new byte[108_000];
      random.nextBytes(incompressible);
      logs.put(Put.of(ByteSequence.of("debug/" + i), ByteSequence.of(incompressible)));
    }
    open("cluster", "lea");
    browser.awaitText("#problems", "of its quota of 1.0 MiB");
    page.looksRight("quota");
    browser.click("#problems button", "Show the largest prefixes");
    page.awaitRow("#sizes .by-bytes", "debug/");

    var endpoints = "--endpoints=" + cluster.addresses().getFirst();
    var status = Cluster.run(Cluster.quorate("status", endpoints, "--user=lea:" + PASSWORD));
    assertThat(status.err()).contains("of its quota of 1.0 MiB", "quorate group measure logs");
    assertThat(status.exit()).isZero();
    root.groups().delete("logs");
  }

  /// A `MutationObserver` checks each state of the page, because a wrong state may last only a
  /// second.
  @Test
  @Order(Integer.MAX_VALUE)
  void pageNamesTheRightCauseWhileNodesFail() throws Exception {
    open("cluster", "root");
    browser.awaitText("#summary", "3 of 3");
    browser.eval(
        """
        window.contradictions = 0;
        new MutationObserver(() => {
          const text = document.querySelector('#problems').textContent;
          if (text.includes('down: ') !== /does not answer|no answer from/.test(text)) contradictions++;
        }).observe(document.body, { subtree: true, childList: true, characterData: true });
        """);
    cluster.stop(3);
    browser.awaitText("#summary", "2 of 3");
    browser.awaitText("#problems", "does not answer");
    assertThat(browser.eval("contradictions").getAsInt()).isZero();

    cluster.stop(2);
    browser.awaitText("#trouble", "No quorum");
    page.open("cluster");
    browser.awaitText("#explanation", "A node needs a quorum to check a login");
    browser.awaitText("#explanation", "Start the nodes that are down");
    page.looksRight("no-quorum-no-login");

    cluster.restart(2);
    page.logIn("root", PASSWORD);
    browser.awaitText("#connection", "Live");
    cluster.stop(1);
    var cause =
        "import('./overview.js').then(it => it.confirmQuorum()).catch(error => error.message)";
    assertThat(browser.eval(cause).getAsString()).isEqualTo("the node does not answer");
    browser.awaitText("#trouble", "Node lost");
  }
}
