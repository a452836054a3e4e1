package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The console of a cluster with owners, as root and as an owner see it.
class OwnerConsoleIT {
  @Test
  void rootManagesOwnersAndAnOwnerSeesOnlyItsHome() throws Exception {
    try (var cluster = Cluster.of(1, "console-homes", "--bcrypt-cost=4").startAll();
        var browser = Browser.start()) {
      Homes.create(cluster, "ann");
      try (var root = Homes.connect(cluster, "root")) {
        root.auth().addUser("ann ", Homes.PASSWORD);
        root.auth().addUser("bob", Homes.PASSWORD);
        var page = new ConsolePage(browser, "http://" + cluster.endpoint(1));
        page.open("cluster");
        logIn(browser, "root");
        manageOwners(page);

        openPayroll(browser);
        var token = browser.eval("import('./api.js').then(api => api.session.token)").getAsString();
        try (var copy =
            QuorateClient.builder().endpoints(cluster.endpoint(1)).token(token).build()) {
          copy.get("payroll");
          browser.click("header button", "Log out root");
          logIn(browser, "ann");
          assertThatThrownBy(() -> copy.get("payroll")).hasMessageContaining("invalid auth token");
        }
        seeOnlyTheHome(page);

        // Another user logs in after a login has ended.
        page.open("keys");
        logIn(browser, "root");
        openPayroll(browser);
        root.auth().changePassword("root", Homes.PASSWORD);
        logIn(browser, "ann");
        seeOnlyTheHome(page);
      }
      assertThat(browser.problems()).isEmpty();
    }
  }

  private static void logIn(Browser browser, String name) {
    browser.type("#name", name);
    browser.type("#password", Homes.PASSWORD);
    browser.press("Enter");
    browser.awaitText("header button", "Log out " + name);
  }

  private static void openPayroll(Browser browser) {
    browser.eval("location.hash = 'keys?group=blog&key=payroll'");
    browser.awaitText("#key", "payroll");
  }

  private static void manageOwners(ConsolePage page) throws Exception {
    var browser = page.browser();
    page.awaitRow("#groups", "home-ann", "owner: ann");
    assertThat(browser.text("#groups th")).contains("Calls/s");
    browser.click("#groups button", "Create group");
    browser.type("dialog [name=name]", "blog");
    browser.type("dialog [name=owner]", "bob");
    browser.type("dialog [name=quota]", "512");
    page.confirm("--owner=bob --quota=512MiB", "The group blog is created.");
    page.awaitRow("#groups", "blog", "owner: bob", "of 512.0 MiB");

    browser.click("header a", "Users");
    page.awaitRow("#users", "ann", "owner of home-ann");
    page.awaitRow("#users", "ann\\x20", "Grant role");
    assertThat(browser.count("#users [aria-label='Grant role… to ann']")).isZero();
    page.looksRight("owners");
    browser.click("#users button", "Delete… bob");
    browser.awaitText("dialog", "The group blog, which it owns");
    browser.eval("history.back()");
    browser.awaitTrue("!document.querySelector('dialog')");
  }

  private static void seeOnlyTheHome(ConsolePage page) {
    var browser = page.browser();
    browser.awaitText("#listing", "This group has no keys yet");
    assertThat(browser.text("main") + browser.eval("location.hash"))
        .doesNotContain("blog", "payroll");
    for (var view : List.of("Keys", "Locks", "Users")) {
      browser.click("header a", view);
      browser.awaitText("header [aria-current=page]", view);
      browser.awaitTrue("document.querySelector('#group select')?.value === 'home-ann'");
      assertThat(browser.count("#group option")).isEqualTo(1);
    }
    browser.click("header a", "Cluster");
    page.awaitRow("#groups", "home-ann");
    browser.awaitText("#problems", "All voters of home-ann answer");
    assertThat(browser.count("#nodes button, #groups button")).isZero();
  }
}
