package io.quorate.system.pages;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.server.local.LocalMember;
import io.quorate.system.Built;
import io.quorate.system.Suite;
import io.quorate.system.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows `docs/operations/security.md` from its ten lines to an open console, and manages users
/// there.
@Tag(Suite.MANUAL)
class SafeConsoleIT {
  private static final Pattern SCRIPT = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

  @TempDir Path home;

  /// The first two scripts of the page, with free ports.
  private static String script(List<LocalMember> members) throws Exception {
    var page = Files.readString(Path.of("..", "docs", "operations/security.md"));
    var scripts = SCRIPT.matcher(page).results().map(found -> found.group(1)).toList();
    assertThat(scripts.getFirst()).hasLineCount(10);
    var ports = new StringBuilder();
    for (int i = 1; i <= members.size(); i++) {
      var member = members.get(i - 1);
      ports.append(
          "client[%s]=%s peer[%s]=%s\n".formatted(i, member.clientPort(), i, member.peerPort()));
    }
    var node = "(?:\\$\\{(i)}|(\\d))";
    return ports
        + (scripts.get(0) + scripts.get(1))
            .replaceAll(node + "2379", "\\${client[$1$2]}")
            .replaceAll(node + "2380", "\\${peer[$1$2]}");
  }

  @Test
  void tenLinesLeadToAnOpenConsole() throws Exception {
    if (Tools.onPath("certutil").isEmpty()) {
      throw Tools.missing("certutil", "install libnss3-tools");
    }
    var members = LocalMember.onFreePorts(3);
    var log = home.resolve("log");
    var builder =
        new ProcessBuilder("bash", "-ec", "trap wait EXIT\n" + script(members) + "touch done")
            .directory(home.toFile())
            .redirectInput(Files.writeString(home.resolve("password"), "top secret\n").toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    var environment = builder.environment();
    environment.put("HOME", home.toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("QUORATE_LIB", Built.LIB.toString());
    environment.put("QUORATE_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    environment.merge(
        "PATH",
        Path.of("..", "packaging", "bin").toAbsolutePath().toString(),
        (path, bin) -> bin + ":" + path);
    var shell = builder.start();
    try {
      await()
          .atMost(PATIENCE.multipliedBy(3))
          .untilAsserted(() -> assertThat(home.resolve("done")).as(Files.readString(log)).exists());
      try (var browser = Browser.startWithHome(home)) {
        var page = new ConsolePage(browser, "https://" + members.getFirst().endpoint());
        browser.open(page.origin() + "/");
        logIn(browser, "root", "top secret");
        browser.awaitText("#problems", "No problems");
        manageUsers(page);
        assertThat(browser.problems()).isEmpty();
      }
    } finally {
      var nodes = shell.descendants().toList();
      nodes.forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
      nodes.forEach(node -> node.onExit().join());
    }
  }

  private static void logIn(Browser browser, String name, String password) {
    browser.type("#name", name);
    browser.type("#password", password);
    browser.press("Enter");
  }

  private static void manageUsers(ConsolePage page) throws Exception {
    var browser = page.browser();
    browser.click("header a", "Users");
    browser.click("#roles button", "Add role");
    browser.type("dialog input", "app");
    page.confirm("quorate role add app");
    browser.click("#roles button", "Grant permission… to app");
    browser.type("dialog input", "app/");
    page.confirm("quorate role grant-permission --prefix app read app/");
    page.awaitRow("#roles", "app", "read the prefix app/");

    browser.click("#users button", "Add user");
    browser.type("dialog [name=name]", "<b>ann");
    browser.type("dialog [name=password]", "her secret");
    assertThat(browser.text("dialog")).doesNotContain("her secret");
    page.confirm("quorate user add '<b>ann'");
    browser.click("#users button", "Grant role… to <b>ann");
    page.choose("role", "app");
    page.confirm("quorate user grant-role '<b>ann' app");
    page.awaitRow("#users", "<b>ann", "app");
    page.looksRight("users");

    page.open("keys?prefix=app/");
    logIn(browser, "<b>ann", "her secret");
    browser.awaitText("#listing", "No key has this prefix");
    browser.click("header a", "Users");
    browser.awaitText("#users", "Only the role root");

    page.open("users");
    logIn(browser, "root", "top secret");
    browser.click("#roles button", "Revoke…");
    page.confirm("quorate role revoke-permission --prefix app app/");
    page.awaitRow("#roles", "app", "none");
    browser.click("#users button", "Delete… <b>ann");
    page.confirm("quorate user delete '<b>ann'");
    browser.awaitTrue("document.querySelectorAll('#users tbody tr').length === 1");
  }
}
