package io.quorate.system.pages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Operation;
import io.quorate.client.Permission;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.ByteCounter;
import io.quorate.system.Cluster;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The console's view of keys, and its login, with one node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleKeysIT {
  @AutoClose private final Browser browser = Browser.start();
  @AutoClose private final EmbeddedCluster cluster = EmbeddedCluster.start();
  @AutoClose private final QuorateClient client = cluster.connect();
  private final ConsolePage page = ConsolePage.of(browser, cluster);

  ConsoleKeysIT() throws Exception {}

  @AfterEach
  void pageHasNoErrors() {
    assertThat(browser.problems()).isEmpty();
  }

  private static ByteSequence bytes(String hex) {
    return ByteSequence.of(HexFormat.of().parseHex(hex));
  }

  private KeyValue stored(ByteSequence key) {
    return client.get(Query.of(KeyRange.single(key))).keyValues().getFirst();
  }

  private String valueOf(String key) {
    return client.get(key).orElseThrow().value().toString();
  }

  private void save(String text) {
    browser.type("#key textarea", text);
    browser.click("#key button", "Save");
  }

  @Test
  void foldersAreListedWithoutReadingTheirKeys() throws Exception {
    client.groups().create("many");
    page.open("keys?group=many");
    browser.awaitText("#listing", "This group has no keys yet");
    page.looksRight("keys-empty");
    page.open("cluster");
    var many = client.inGroup("many");
    for (int first = 0; first < 10_000; first += 100) {
      var puts =
          IntStream.range(first, first + 100)
              .<Operation>mapToObj(i -> Put.of(String.format(Locale.ROOT, "users/%05d", i), "x"));
      many.transact(new Transaction(List.of(), puts.toList(), List.of()));
    }
    many.put("users0", "follows the folder directly");

    var listing =
        browser.eval(
            """
            import('./listing.js').then(async ({ list }) => {
              performance.clearResourceTimings();
              const { entries } = await list('', '', { group: 'many' });
              const reads = performance.getEntriesByName(location.origin + '/v3/kv/range').length;
              return `${entries.map(entry => entry.path)} in ${reads < 4 ? 'few' : reads} reads`;
            })
            """);
    assertThat(listing.getAsString()).isEqualTo("users/,users0 in few reads");

    page.open("keys?group=many");
    page.awaitRow("#listing", "users/", "10,000 keys");
    browser.click("#listing a", "users/");
    page.awaitRow("#listing", "00024");
    browser.click("#listing button", "Next");
    page.awaitRow("#listing", "00049");
    assertThat(browser.text("#listing tbody a")).startsWith("00025").hasLineCount(25);
    browser.click("#listing button", "Previous");
    page.awaitRow("#listing", "00000");
    browser.type("#search input", "users/0999");
    browser.press("Enter");
    browser.awaitText("#listing .pager", "10 keys in all");

    browser.type("#search input", "99");
    browser.press("Enter");
    browser.awaitText("#matches", "100 matches");
    browser.click("#matches button", "Search further");
    browser.click("#matches button", "Search further");
    browser.awaitText("#matches", "80 matches. 10,001 keys searched.");
  }

  /// Counts the browser's requests to measure prefixes. The count includes those of the other
  /// tests, which share the browser.
  private long measurements() {
    return browser.requests().stream().filter(url -> url.endsWith("/Prefixes")).count();
  }

  @Test
  void largestPrefixesAreMeasuredOnlyOnRequest() throws Exception {
    long earlier = measurements();
    client.groups().create("sizes");
    var group = client.inGroup("sizes");
    for (int i = 0; i < 6; i++) {
      group.put("/registry/events/shop/" + i, "x".repeat(500));
      group.put("/registry/pods/shop/web-" + i % 2, "x".repeat(10_240));
    }
    group.put("/registry/<b>bold\n", "");
    page.open("keys?group=sizes");
    page.awaitRow("#listing", "9 keys");

    browser.click("#sizes button", "Measure the group");
    browser.awaitText("#sizes .total", "9 keys: 23.8 KiB live, 40.4 KiB of history in 4 old");
    page.awaitRow("#sizes .by-bytes", "/registry/pods/shop/", "60.6 KiB", "20.2 KiB", "40.4 KiB");
    page.awaitRow("#sizes .by-bytes", "/registry/<b>bold\\x0a");
    assertThat(browser.text("#sizes .by-keys a"))
        .isEqualTo("/registry/\n/registry/events/shop/\n/registry/pods/shop/");
    assertThat(browser.count("main b")).isZero();
    page.looksRight("sizes");

    browser.click("#sizes [aria-label='Look below /registry/pods/shop/']");
    browser.awaitText("#sizes .total", "2 keys with the prefix /registry/pods/shop/");
    browser.click("#sizes a", "/registry/pods/shop/web-1");
    browser.awaitText("#listing", "1 key in all");
    browser.click("#sizes button", "Measure this prefix");
    browser.awaitText("#sizes .total", "1 key with the prefix /registry/pods/shop/web-1");

    group.put("/registry/pods/shop/web-10", "");
    browser.awaitText("#listing", "2 keys in all");
    assertThat(measurements() - earlier).isEqualTo(3);
  }

  @Test
  void smallKeysWithoutAPrefixHaveARowTogether() throws Exception {
    client.groups().create("flat");
    var group = client.inGroup("flat");
    for (int i = 0; i < 3; i++) {
      group.put("/large/" + i, "x".repeat(1_000));
    }
    for (int i = 0; i < 37; i++) {
      group.put("small" + i, "");
    }
    page.open("keys?group=flat");
    browser.click("#sizes button", "Measure the group");
    page.awaitRow("#sizes .by-keys", "(in none of these rows)", "37");
  }

  @Test
  void changesAppearLiveAndHistoryShowsDifferences() throws Exception {
    page.open("keys?prefix=app/");
    browser.awaitText("#feed", "✓ watching");
    client.put("app/config", "host: a\nport: 1\nmode: fast");
    long second = client.put("app/config", "host: a\nport: 2\nmode: fast").revision();
    page.awaitRow("#feed", "app/config", "written", "" + second);
    browser.click("#listing a", "config");
    browser.awaitText("#history", "Version 1");
    assertThat(browser.text("#history li:first-child :is(del, ins)"))
        .isEqualTo("- port: 1\n+ port: 2");
    client.put("app/config", "host: b\nport: 2\nmode: fast");
    browser.awaitText("#value", "host: b");
    browser.awaitText("#history li:first-child ins", "+ host: b");
    page.looksRight("keys");

    client.maintenance().compact(second, false);
    page.open("keys?prefix=app/&key=app/config");
    browser.awaitText("#history", "Older versions have been compacted");
    assertThat(browser.count("#history li")).isEqualTo(2);

    browser.awaitText("#feed", "✓ watching");
    browser.click("#key button", "Delete…");
    browser.click("#key button", "Delete key");
    page.awaitRow("#feed", "app/config", "deleted");
    assertThat(client.get("app/config")).isEmpty();
  }

  @Test
  void jsonIsFoundFormattedComparedAndRestored() throws Exception {
    var first = "{\"id\":9223372036854775807,\"text\":\"a, {\\\"b\",\"percent\":10}";
    client.put("config/Flags.json", first);
    client.put("config/Flags.json", first.replace(":10", ":15"));
    page.open("keys");
    browser.type("#search input", "flags");
    browser.press("Enter");
    browser.click("#matches a", "config/Flags.json");
    browser.awaitText("#value", "{\n  \"id\": 9223372036854775807,\n  \"text\": \"a, {\\\"b\",\n");
    browser.awaitText("#history li:first-child ins", "+   \"percent\": 15");
    assertThat(browser.text("#history mark")).isEqualTo("10\n15");
    page.looksRight("json");

    browser.click("#history button", "Restore… version 1");
    client.put("config/Flags.json", "theirs");
    page.confirm("quorate get --rev=", "The key has changed");
    browser.awaitText("#history", "Version 3");
    browser.click("#history button", "Restore… version 1");
    page.confirm("quorate put config/Flags.json", "Restored");
    assertThat(valueOf("config/Flags.json")).isEqualTo(first);
  }

  @Test
  void folderIsListedWithValuesExportedAndDeleted() throws Exception {
    for (int i = 0; i < 30; i++) {
      client.put("-old/" + i, "<b>größe</b> " + i);
    }
    client.put(Put.of(ByteSequence.of("-old/binary"), bytes("ff00")));
    client.put("-old0", "follows the folder");
    page.open("keys?prefix=-old/");
    page.awaitRow("#listing", "<b>größe</b> 17", "17 B");

    browser.click("#listing button", "Export");
    var file = page.download("-- -old/");
    var command =
        Cluster.quorate(
            "get",
            "--prefix",
            "-o=json",
            "--endpoints=" + cluster.addresses().getFirst(),
            "--",
            "-old/");
    assertThat(JsonParser.parseString(Files.readString(file)))
        .isEqualTo(JsonParser.parseString(Cluster.run(command).success()));

    browser.click("#listing button", "Delete folder");
    page.confirm("quorate del --prefix", "Deleted 31 keys");
    assertThat(client.get(Query.of(KeyRange.prefix("-old"))).count()).isEqualTo(1);
  }

  @Test
  void machineIsShownDuringAnUpgrade() throws Exception {
    try (var older = client.replicate("sums", "raft", ByteCounter.type(1));
        var newer = client.replicate("sums", "raft", ByteCounter.type(2))) {
      page.open("keys?group=sums&prefix=quorate/machine/");
      page.awaitRow("#machine", "byte-counter", "0 commands", "none yet");
      page.awaitRow("#machine", " " + ProcessHandle.current().pid(), "none");
      assertThat(browser.count("#machine [data-label=Copy]")).isEqualTo(2);
      page.looksRight("machine");
      ByteCounter.causeSnapshot(older);
      page.awaitRow("#machine", ByteCounter.COMMANDS_PER_SNAPSHOT + " commands, 8 B");
      assertThat(browser.text("#machine table:first-of-type [data-label=Version]"))
          .isEqualTo("" + newer.version());
    }
    page.awaitRow("#machine", "1 or higher");
    browser.awaitText("#machine", "No copy is running");
  }

  @Test
  void editNoticesAConcurrentChangeAndKeepsTheLease() throws Exception {
    long lease = client.leases().grant(600, (1L << 53) + 1).id();
    client.put(Put.of("edit/key", "old").lease(lease));
    page.open("keys?prefix=edit/&key=edit/key");
    browser.awaitText("#key", "20000000000001");
    browser.click("#key button", "Edit");
    browser.type("#key textarea", "mine");
    client.put(Put.of("edit/key", "theirs").lease(lease));
    browser.awaitText("#conflict ins", "theirs");
    browser.click("#key button", "Save");
    browser.awaitText("#key [role=status]", "Your change was refused");
    assertThat(valueOf("edit/key")).isEqualTo("theirs");
    page.looksRight("conflict");

    browser.click("#conflict button", "Overwrite");
    browser.awaitText("#key [role=status]", "Saved");
    assertThat(valueOf("edit/key")).isEqualTo("mine");
    assertThat(client.get("edit/key").orElseThrow().lease()).isEqualTo(lease);
  }

  @Test
  void editIsKeptUntilItIsSavedOrCancelled() {
    client.put("drafts/one", "first");
    client.put("drafts/two", "second");
    page.open("keys?prefix=drafts/&key=drafts/one");
    browser.click("#key button", "Edit");
    browser.type("#key textarea", "mine");
    browser.click("#listing a", "two");
    browser.awaitText("#value", "second");
    browser.eval("history.back()");
    browser.awaitText("#key [role=status]", "not saved yet");
    browser.awaitTrue("document.querySelector('textarea').value === 'mine'");

    browser.click("#key button", "Cancel");
    browser.click("#listing a", "two");
    browser.awaitText("#value", "second");
    browser.click("#listing a", "one");
    browser.awaitText("#value", "first");
  }

  @Test
  void groupThatIsCreatedAgainIsNotTakenForTheOldOne() {
    client.groups().create("again");
    client.inGroup("again").put("h", "old");
    page.open("keys?group=again&key=h");
    browser.awaitText("#feed", "✓ watching");
    browser.awaitText("#history", "old");
    browser.click("#key button", "Edit");
    browser.type("#key textarea", "mine");

    client.groups().delete("again");
    client.groups().create("again");
    try (var other = cluster.connect()) {
      other.inGroup("again").put("h", "theirs"); // at the same revision
      browser.awaitText("#history", "theirs");
      browser.awaitText("#feed", "changes may be missing");
      browser.click("#key button", "Save");
      browser.awaitText("#key [role=status]", "Your change was refused");
      assertThat(other.inGroup("again").get("h").orElseThrow().value()).hasToString("theirs");
    }
  }

  @Test
  void longKeysAndValuesAreShownInPart() throws Exception {
    var key = "long/" + "k".repeat(5_000);
    var half = "x".repeat(200_000);
    client.put(key, half + "before" + half);
    client.put(key, half + "after" + half);
    page.open("keys?prefix=long/");
    browser.click("#listing tbody a", "k…k");
    browser.awaitText("#history li:first-child del", "before");
    browser.awaitText("#history li:first-child ins", "after");
    assertThat(browser.text("main")).hasSizeLessThan(15_000);
    page.looksRight("long");

    for (int part = 2; part <= 21; part++) {
      browser.click("#key button", "Next");
      browser.awaitText("#key .pager", "Part %s of 41".formatted(part));
    }
    assertThat(browser.text("#value")).startsWith("…afterx");
    browser.click("#key button", "Download");
    assertThat(browser.awaitDownload("value.bin")).hasContent(half + "after" + half);
  }

  /// Each value has a shape that is costly in its own way. The smaller sizes just fit the editor.
  @ParameterizedTest
  @CsvSource({
    "binary, 1400000",
    "binary, 25000",
    "word, 1400000",
    "word, 240000",
    "lines, 1400000",
    "lines, 9000",
    "accents, 240000",
    "Arabic, 240000",
    "Arabic, 36000",
    "invisible, 1400000",
    "JSON, 480000"
  })
  void noValueFreezesThePage(String shape, int size) {
    var key = "large/%s/%s".formatted(shape, size);
    for (int version = 0; version < 2; version++) {
      client.put(Put.of(ByteSequence.of(key), valueWith(shape, size - 12 * version)));
    }
    page.open("keys?prefix=none/");
    assertQuick(
        key + ": open",
        () -> {
          browser.eval("location.hash = 'keys?prefix=%1$s&key=%1$s'".formatted(key));
          browser.awaitText("#history", "Version 1");
        });
    if (size > 10_000) {
      assertQuick(key + ": next", () -> browser.click("#key button", "Next"));
    }
    assertQuick(key + ": delete", () -> browser.click("#key button", "Delete…"));
    browser.click("#key button", "Cancel");
    assertQuick(
        key + ": edit",
        () -> {
          browser.click("#key button", "Edit");
          browser.awaitTrue("document.querySelector('#key :is(textarea, .command)')");
        });
    if (browser.count("textarea") > 0) {
      assertQuick(key + ": escapes", () -> browser.click("#key form [type=checkbox]"));
    }
  }

  private static ByteSequence valueWith(String shape, int size) {
    if (shape.equals("binary")) {
      var bytes = new byte[size];
      new Random(size).nextBytes(bytes);
      return ByteSequence.of(bytes);
    } else if (shape.equals("JSON")) {
      return ByteSequence.of("[".repeat(20) + "1,".repeat(size / 2) + "1" + "]".repeat(20));
    }
    var unit =
        Map.of(
                "word",
                "x",
                "lines",
                "\n",
                "accents",
                Character.toString(0x301),
                "Arabic",
                "ب1",
                "invisible",
                Character.toString(0x200b))
            .getOrDefault(shape, shape);
    return ByteSequence.of(size % 100 + unit.repeat(size / unit.getBytes(UTF_8).length));
  }

  private void assertQuick(String step, Runnable action) {
    assertThat(browser.cpuTimeOf(action)).as(step).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void largeValueIsEditedInAFile() throws Exception {
    client.put(Put.of(ByteSequence.of("file/large"), valueWith("binary", 400_000)));
    page.open("keys?prefix=file/&key=file/large");
    browser.click("#key button", "Edit");
    browser.awaitText("#key [role=status]", "This value is too large for the editor");
    page.looksRight("large");
  }

  @Test
  void noKeyFreezesThePage() {
    client.groups().create("paths");
    client.inGroup("paths").put("a/".repeat(10_000) + "k", "v");
    page.open("keys?group=paths&prefix=none/");
    assertQuick(
        "open",
        () -> {
          browser.eval(
              """
              { const prefix = 'a/'.repeat(10_000);
                location.hash = `keys?group=paths&prefix=${prefix}&key=${prefix}k`; }
              """);
          browser.awaitText("#history", "Version 1");
        });
    assertQuick("delete", () -> browser.click("#key button", "Delete…"));
    browser.awaitText("#key", "No command does the same");
    assertQuick(
        "end",
        () ->
            browser.eval(
                "import('./bytes.js').then((it) => it.endOf('\\xff'.repeat(200_000) +"
                    + " 'a').length)"));
  }

  /// Each third entry is a folder, so that a page has more keys than entries.
  @Test
  void previousLeadsToThePageBeforeAfterBackAndAfterAReload() {
    var puts = new ArrayList<Operation>();
    for (int i = 100; i < 180; i++) {
      for (var end : i % 3 == 0 ? List.of("/a", "/b/c") : List.of("")) {
        puts.add(Put.of("pages/" + i + end, ""));
      }
    }
    client.transact(new Transaction(List.of(), puts, List.of()));
    page.open("keys?prefix=pages/");
    turn("Next", "125");
    turn("Next", "150/");
    browser.eval("history.back()");
    browser.awaitText("#listing tbody tr:first-child", "125");
    turn("Previous", "100");
    assertThat(browser.eval("location.hash").getAsString()).doesNotContain("from");

    page.open("keys?prefix=pages/&from=pages/175");
    turn("Previous", "150/");
    turn("Previous", "125");
  }

  private void turn(String button, String firstName) {
    browser.click("#listing button", button);
    browser.awaitText("#listing tbody tr:first-child a", firstName);
  }

  @Test
  void longNameOfAGroupFitsTheWindow() throws Exception {
    var name = "W".repeat(63);
    client.groups().create(name);
    page.open("cluster");
    page.awaitRow("#groups", name);
    page.awaitRow("#events", name);
    page.looksRight("long-name");
  }

  @Test
  void markupAndLargeNumbersStayText() {
    var markup = "<img src=x><b>bold</b> {\"id\": 9223372036854775807}";
    page.open("keys");
    browser.type("#search input", "html/<b>ü & #?</b>");
    browser.click("#search button", "Open or create key");
    browser.click("#key button", "Create");
    save(markup);
    browser.awaitText("#value", markup);
    assertThat(valueOf("html/<b>ü & #?</b>")).isEqualTo(markup);
    assertThat(browser.count("main b, main img")).isZero();
  }

  /// The value has a byte order mark, a Windows line end, a backslash and invalid UTF-8.
  @Test
  void binaryKeysAndValuesKeepTheirBytes() {
    var key = bytes("ffff00805c");
    client.put(Put.of(key, bytes("efbbbf610d0a5cc328")));
    page.open("keys");
    browser.type("#search input", "\\xf");
    browser.press("Enter");
    browser.awaitText("#search [role=alert]", "Write a backslash as \\\\");
    browser.type("#search input", "\\xff");
    browser.press("Enter");
    browser.awaitText("#listing .pager", "1 key in all");
    browser.click("#listing a", "\\xff\\xff\\x00\\x80\\\\");
    browser.awaitText("#value", "\\xef\\xbb\\xbfa\\x0d\\x0a\\\\\\xc3(");
    browser.click("#key button", "Edit");
    browser.awaitTrue("document.activeElement.matches('textarea')");
    browser.press("End");
    browser.press("z");
    browser.click("#key button", "Save");
    browser.awaitText("#key [role=status]", "Saved");
    assertThat(stored(key).value()).isEqualTo(bytes("efbbbf610d0a5cc3287a"));
  }

  @Test
  void userLogsInAndHasOnlyTheirOwnRights() throws Exception {
    try (var secured = EmbeddedCluster.builder().rootPassword("top secret").start();
        var root = secured.connect()) {
      root.groups().create("hidden");
      root.put("mine/key", "visible");
      root.put("other/key", "secret");
      root.auth().addRole("app");
      root.auth().grantPermission("app", Permission.Access.READ, KeyRange.prefix("mine/"));
      root.auth().grantPermission("app", Permission.Access.WRITE, KeyRange.prefix("inbox/"));
      root.auth().addUser("ann", "password");
      root.auth().grantRole("ann", "app");

      var own = ConsolePage.of(browser, secured);
      own.open("cluster");
      logIn("wrong");
      browser.awaitText("#login [role=alert]", "Authentication failed");
      own.looksRight("login");
      logIn("password");
      own.awaitRow("#events", "default");
      browser.awaitText("#problems", "Each of your groups has a leader");
      assertThat(browser.text("main")).doesNotContain("hidden");
      assertThat(browser.count("#nodes button, #groups button")).isZero();

      browser.click("header a", "Keys");
      browser.awaitText("#listing li", "the prefix mine/");
      assertThat(browser.text("#listing li")).isEqualTo("the prefix mine/");
      browser.type("#search input", "mine/");
      browser.press("Enter");
      browser.click("#listing tbody a", "key");
      browser.click("#key button", "Edit");
      save("draft");
      browser.awaitText("#key [role=status]", "Permission denied");
      assertThat(browser.eval("localStorage.length + sessionStorage.length + document.cookie"))
          .hasToString("\"0\"");

      root.auth().changePassword("ann", "another");
      browser.awaitText("#login", "Your login has ended");
      own.awaitGone("visible");
      logIn("another");
      browser.awaitTrue("document.querySelector('textarea')?.value === 'draft'");
    }
  }

  private void logIn(String password) {
    browser.type("#name", "ann");
    browser.type("#password", password);
    browser.press("Enter");
  }
}
