package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonPrimitive;
import io.quorate.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The console of a cluster's first node, in a browser.
record ConsolePage(Browser browser, String origin) {
  static ConsolePage of(Browser browser, EmbeddedCluster cluster) {
    return new ConsolePage(browser, "http://" + cluster.addresses().getFirst());
  }

  void open(String fragment) {
    browser.open(origin + "/console/#" + fragment);
  }

  void logIn(String name, String password) {
    browser.type("#name", name);
    browser.type("#password", password);
    browser.press("Enter");
    browser.awaitText("header button", "Log out " + name);
  }

  /// Waits until no element has a text, not even a hidden one.
  void awaitGone(String text) {
    browser.awaitTrue("!document.body.innerHTML.includes(%s)".formatted(new JsonPrimitive(text)));
  }

  /// Waits for a row of a section that contains all parts.
  void awaitRow(String section, String... parts) {
    var test = new StringBuilder("true");
    for (var part : parts) {
      test.append(" && row.innerText.includes(%s)".formatted(new JsonPrimitive(part)));
    }
    browser.awaitTrue(
        "[...document.querySelectorAll('%s tbody tr')].some(row => %s)".formatted(section, test));
  }

  /// Selects an option in the open dialog.
  void choose(String field, String value) {
    var select = "document.querySelector('dialog [name=%s]')".formatted(field);
    browser.awaitTrue(select);
    browser.eval(
        "%1$s.value = %2$s; %1$s.dispatchEvent(new Event('input'))"
            .formatted(select, new JsonPrimitive(value)));
  }

  /// Confirms the open dialog, and closes it after it has reported an outcome.
  void confirm(String command, String outcome) {
    browser.awaitText("dialog .command", command);
    browser.click("dialog .primary");
    browser.awaitText("dialog [role=status]", outcome);
    browser.click("dialog .close");
    browser.awaitTrue("!document.querySelector('dialog')");
  }

  /// Confirms the open dialog, which then closes by itself.
  void confirm(String command) {
    browser.awaitText("dialog .command", command);
    browser.click("dialog .primary");
    browser.awaitTrue("!document.querySelector('dialog')");
  }

  /// Confirms the open dialog, and returns the file that its outcome names first.
  Path download(String command) {
    browser.awaitText("dialog .command", command);
    browser.click("dialog .primary");
    browser.awaitText("dialog .good", " has ");
    var name = browser.text("dialog .good").split(" ", 2)[0];
    browser.click("dialog .close");
    return browser.awaitDownload(name);
  }

  /// Checks that the view fits a wide and a narrow window, and saves a screenshot of each.
  void looksRight(String name) throws IOException {
    for (int width : List.of(375, 1280)) {
      browser.resize(width, width == 375 ? 1900 : 1300);
      browser.dark(width == 375);
      browser.screenshot("console-%s-%s".formatted(name, width));
      assertThat(browser.eval("document.documentElement.scrollWidth").getAsInt())
          .as("the width of " + name)
          .isLessThanOrEqualTo(width);
    }
  }
}
