package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonPrimitive;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The console shows text in any script as text, and marks what it cuts.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleTextIT {
  private static final String NO_BREAK_SPACE = Character.toString(0xa0);
  private static final String ZERO_WIDTH_SPACE = Character.toString(0x200b);
  private static final String JAPANESE = "山田" + Character.toString(0x3000) + "太郎";
  private static final String PERSIAN = "می" + Character.toString(0x200c) + "خواهم";
  private static final String FAMILY = String.join(Character.toString(0x200d), "👨", "👩", "👧");

  @AutoClose private final Browser browser = Browser.start();
  @AutoClose private final EmbeddedCluster cluster = EmbeddedCluster.start();
  @AutoClose private final QuorateClient client = cluster.connect();
  private final ConsolePage page = ConsolePage.of(browser, cluster);

  ConsoleTextIT() throws Exception {}

  @AfterEach
  void pageHasNoErrors() {
    assertThat(browser.problems()).isEmpty();
  }

  private void awaitValue(String text) {
    browser.awaitTrue(
        "document.querySelector('#value')?.textContent === " + new JsonPrimitive(text));
  }

  @Test
  void listShowsAWholeValueOrMarksTheCut() {
    client.put("cut/1", "max_connections=100000\r\n");
    client.put("cut/2", "max_connections=100000\0");
    client.put("cut/3", "x" + FAMILY.repeat(20));
    client.put("cut/4", "\0" + "7".repeat(200));
    client.put("cut/5" + "語".repeat(100) + "x", "a\nb");
    page.open("keys?prefix=cut/");
    page.awaitRow("#listing", "a↵b");
    assertThat(browser.text("#listing .preview").lines())
        .containsExactly(
            "max_connections=100000↵",
            "max_connections=100000\\x00",
            "x" + FAMILY.repeat(6) + "…",
            "\\x00" + "7".repeat(119) + "…",
            "a↵b");
    assertThat(browser.text("#listing tbody tr:last-child a")).matches("5語+…語+x");
  }

  @Test
  void listTellsEscapesFromTextThatLooksTheSame() {
    client.put("same/1", "\0");
    client.put("same/2", "\\x00");
    client.put("same/3", "ad" + ZERO_WIDTH_SPACE + "min");
    client.put("same/4", "ad" + NO_BREAK_SPACE + "min");
    page.open("keys?prefix=same/");
    browser.awaitTrue("document.querySelectorAll('#listing .preview').length === 4");
    assertThat(browser.text("#listing .preview.escaped").lines())
        .containsExactly("\\x00", "ad\\xe2\\x80\\x8bmin");
  }

  /// For right-to-left text, the list cuts a long value at its left edge, so that its beginning
  /// stays visible.
  @Test
  void listShowsRightToLeftTextFromTheRight() throws Exception {
    client.put("direction/1", "البداية " + PERSIAN.repeat(20));
    client.put("direction/2", "\0\1");
    client.put("direction/3", PERSIAN + ZERO_WIDTH_SPACE + "!");
    page.open("keys?prefix=direction/&key=direction/1");
    browser.awaitTrue("document.querySelector('#listing .preview')?.matches(':dir(rtl)') === true");
    browser.awaitTrue("document.querySelectorAll('#listing .escaped:dir(ltr)').length === 2");
    browser.awaitTrue("document.querySelector('#history ins:dir(rtl)')");
    browser.click("#key button", "Edit");
    browser.awaitTrue("document.querySelector('textarea:dir(rtl)')");
    page.looksRight("direction");
    browser.click("#key form [type=checkbox]");
    browser.awaitTrue("document.querySelector('textarea:dir(ltr)')");
  }

  @Test
  void textInAnyScriptIsText() throws Exception {
    var texts = List.of(JAPANESE, "Prix" + NO_BREAK_SPACE + ": 5 €", PERSIAN, FAMILY);
    for (int i = 0; i < texts.size(); i++) {
      client.put("text/" + i, texts.get(i) + "\r\nline 2\n");
    }
    List.of(JAPANESE, PERSIAN, FAMILY).forEach(name -> client.put("text/" + name, name));
    page.open("keys?prefix=text/");
    for (int i = 0; i < texts.size(); i++) {
      browser.click("#listing tbody a", "" + i);
      awaitValue(texts.get(i) + "\r\nline 2\n");
      browser.awaitText("#history", texts.get(i));
    }
    assertThat(browser.text("main")).doesNotContain("\\x");
    page.looksRight("scripts");
  }

  @Test
  void invisibleCharactersAreNamed() {
    client.put("hidden/a" + ZERO_WIDTH_SPACE, "1" + Character.toString(0x202e) + "23\n4");
    client.put("hidden/a", "10");
    client.put("hidden/a", "10" + ZERO_WIDTH_SPACE);
    page.open("keys?prefix=hidden/&key=hidden/a");
    browser.awaitText("#key", "It contains the invisible U+200B");
    browser.awaitText("#history li:first-child ins", "10\\xe2\\x80\\x8b");
    browser.click("#listing a", "a\\xe2\\x80\\x8b");
    awaitValue("1\\xe2\\x80\\xae23\n4");
  }

  @Test
  void editKeepsTheKindOfEachLineBreak() {
    for (var value : List.of("a\r\nb\r\n", "a\r\nb\n", "a\rb", PERSIAN + NO_BREAK_SPACE + "\n")) {
      client.put("lines", value);
      page.open("keys?key=lines");
      browser.click("#key button", "Edit");
      browser.awaitTrue("document.activeElement.matches('textarea')");
      browser.eval("document.activeElement.setSelectionRange(0, 0)");
      browser.press("z");
      browser.click("#key button", "Save");
      browser.awaitText("#key [role=status]", "Saved");
      assertThat(client.get("lines").orElseThrow().value()).hasToString("z" + value);
    }
  }

  @Test
  void searchIgnoresCaseInAnyScript() {
    List.of("ÄRGER", "Москва", "ΟΔΟΣ", "İzmir").forEach(name -> client.put("find/x" + name, ""));
    page.open("keys");
    for (var part : List.of("ärger", "мОСКВА", "οδος", "izmir")) {
      browser.type("#search input", "find/" + part);
      browser.press("Enter");
      browser.awaitText("#matches h2", part);
      browser.awaitText("#matches", "1 match.");
    }
  }
}
