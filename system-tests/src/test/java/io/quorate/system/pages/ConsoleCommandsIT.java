package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupOptions;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Dev;
import io.quorate.system.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs each command that the console shows in a shell, as a user who has copied it.
///
/// The browser reports which code has run, so the test fails if the console builds a command that
/// no step here has shown.
class ConsoleCommandsIT {
  private static final Path SCRIPTS =
      Built.ROOT.resolve("server/src/main/resources/io/quorate/server/console");
  private static final Path HEALTH_RULES =
      Built.ROOT.resolve("core/services/src/main/java/io/quorate/services/health");
  private static final String PASSWORD = "top secret";

  /// Matches up to a place in a script that builds or shows a command.
  private static final Pattern SITE =
      Pattern.compile("(?<!function )\\b(command\\w*|keyCommand|equivalent|curl)\\(|\\bcommand: .");

  /// Matches a line that spells a command out, and so leaves out the options for the cluster.
  private static final Pattern SPELLED_OUT =
      Pattern.compile("(?m)^(?! *(/?\\*|//)).*\\b(quorate|etcdctl) [a-z].*");

  /// Matches the fixed words of a command in a remedy of the node.
  private static final Pattern REMEDY =
      Pattern.compile("\\bcommand(?:\\(|In\\([^\"]*?, )\\s*(\"[^\"]+\"(?:,\\s+\"[^\"]+\")*)");

  @AutoClose private final Browser browser = Browser.start();
  private final int port = Dev.freePorts();
  private final ConsolePage page = new ConsolePage(browser, "http://127.0.0.1:" + port);
  private final Set<String> ran = ConcurrentHashMap.newKeySet();

  @TempDir Path directory;

  ConsoleCommandsIT() throws IOException {}

  @Test
  void eachCommandRunsAsShown() throws Exception {
    try (var dev = new Dev(directory, "--client-port=" + port)) {
      dev.awaitReady();
      browser.startCoverage();
      page.open("cluster");
      browser.eval(
          """
          window.shown = new Set();
          new MutationObserver(() => document.querySelectorAll('.command:not(dialog *)')
              .forEach((each) => shown.add(each.textContent)))
            .observe(document.body, { subtree: true, childList: true, characterData: true });
          """);
      try (var client = QuorateClient.connect("127.0.0.1:" + port)) {
        groups(client);
        keys(client.inGroup("shop"));
        locks(client);
        backup();
        nodes();
        remedies(client.inGroup("shop"));
        drain(client);
        users();
      }
      assertThat(ran).containsAll(texts("[...shown]"));
      assertThat(unreachedSites()).as("commands that this test does not run").isEmpty();
      assertThat(browser.problems()).isEmpty();
      dev.interrupt();
    }
  }

  @Test
  void noScriptSpellsACommandOut() throws IOException {
    for (var script : filesIn(SCRIPTS, ".js")) {
      assertThat(SPELLED_OUT.matcher(Files.readString(script)).results().map(each -> each.group()))
          .as("%s", script.getFileName())
          .isEmpty();
    }
  }

  private void groups(QuorateClient client) throws Exception {
    go("map");
    runOnPage("main");
    client.groups().delete("NAME");

    go("cluster");
    ask("#groups", "Create group");
    assertThat(browser.count("dialog .command")).as("without a name").isZero();
    fill(
        Map.of(
            "name",
            "shop",
            "replicas",
            "default",
            "maxCalls",
            "0",
            "maxWrites",
            "0",
            "delay",
            "0"));
    runInDialog();

    ask("#groups", "Settings… of shop");
    assertThat(browser.count("dialog .command")).as("without a setting").isZero();
    fill(Map.of("quota", "much"));
    assertThat(browser.count("dialog .command")).as("with a wrong setting").isZero();
    fill(Map.of("quota", "64", "maxCalls", "5000", "maxWrites", "9000", "delay", "5"));
    runInDialog();
    assertThat(shell("quorate group describe shop --endpoints 127.0.0.1:" + port).success())
        .contains("Quota: 64.0 MiB", "what fits", "5000 calls/s, 8.8 MiB/s of writes");

    ask("#groups", "Settings… of shop");
    fill(
        Map.of(
            "zones",
            "-",
            "learnerZones",
            "-",
            "leaderZone",
            "-",
            "maxCalls",
            "0",
            "maxWrites",
            "0",
            "delay",
            "0"));
    runInDialog();
    assertThat(client.groups().rates()).isEmpty();

    ask("#groups", "Move leader… of shop");
    runInDialog();
    ask("#groups", "Switch protocol… of shop");
    runInDialog();
    page.awaitRow("#groups", "shop", "Multi-Paxos");
  }

  /// The names begin with a dash, and have what a shell would expand.
  private void keys(QuorateClient shop) throws Exception {
    var key = "-a $b/it's *";
    shop.put(key, "first\n");
    long lease = shop.leases().grant(600, 7).id();
    shop.put(Put.of(key, "second").lease(lease));
    go("keys?group=shop&prefix=-a $b/&key=" + key);
    ask("#history", "Restore… version 1");
    runInDialog();
    assertThat(shop.get(key).orElseThrow().value()).hasToString("first\n");

    var large = ByteSequence.of(new byte[800_000]);
    shop.put(Put.of(ByteSequence.of(key), large).lease(lease));
    browser.awaitText("#key .pager", "Part 1");
    browser.click("#key button", "Edit");
    runOnPage("#key");
    var rewritten = shop.get(key).orElseThrow();
    assertThat(List.of(rewritten.value(), rewritten.lease(), rewritten.version()))
        .isEqualTo(List.of(large, lease, 5L));

    browser.click("#key button", "Delete…");
    browser.awaitText("#key", "Delete this key?");
    runOnPage("#key");
    assertThat(shop.get(key)).isEmpty();

    shop.put(key, "again");
    go("keys?group=shop&prefix=-a $b/");
    ask("#listing", "Export");
    assertThat(runInDialog()).contains("again");
    ask("#listing", "Delete folder");
    runInDialog();
    assertThat(shop.get(key)).isEmpty();
  }

  private void locks(QuorateClient client) throws Exception {
    var shop = client.inGroup("shop");
    var holder = "quorate/lock/-it's%2Fmine/1";
    shop.put(holder, "me");
    go("locks?group=shop");
    ask("#locks", "Break");
    runInDialog();
    assertThat(shop.get(holder)).isEmpty();

    try (var node = Node.at("127.0.0.1:" + port)) {
      ConsoleIT.awaitReservation(
          client,
          node,
          () -> {
            browser.eval("document.querySelector('#transactions td button')?.click()");
            assertThat(browser.count("dialog")).isOne();
          });
    }
    // The reservation may have ended by itself before the command has started.
    assertThat(shell(commandsIn("dialog").getFirst()))
        .satisfiesAnyOf(
            result -> assertThat(result.exit()).isZero(),
            result -> assertThat(result.err()).contains("is not prepared in any group"));
    closeDialog();
  }

  private void backup() throws Exception {
    go("cluster");
    ask("#groups", "Save backup");
    runOnPage("dialog");
    browser.click("dialog .primary");
    browser.awaitText("dialog .good", " has ");
    var name = browser.text("dialog .good").split(" ", 2)[0];
    Files.move(directory.resolve(name.replace(".tar", "")), directory.resolve("of-command"));
    Files.copy(browser.awaitDownload(name), directory.resolve(name));
    assertThat(runOnPage("dialog .good")).contains("shop");
    closeDialog();
  }

  private void nodes() throws Exception {
    for (var action : List.of("Stop… n3", "Replace… n3", "Start… n3")) {
      ask("#nodes", action);
      runInDialog();
    }
    browser.awaitText("#problems", "No problems");
  }

  /// A drain needs a node that no group needs.
  private void drain(QuorateClient client) throws Exception {
    client.groups().configure("default", GroupOptions.NONE.replicas(2));
    for (var action : List.of("Drain… n3", "End drain… of n3")) {
      ask("#nodes", action);
      runInDialog();
    }
  }

  /// Runs the commands that the node's rules of health can name. The page gets them as findings.
  private void remedies(QuorateClient shop) throws Exception {
    var all = new TreeSet<String>();
    for (var rules : filesIn(HEALTH_RULES, ".java")) {
      REMEDY
          .matcher(Files.readString(rules))
          .results()
          .forEach(each -> all.add(each.group(1).replaceAll("[\",]", "").replaceAll("\\s+", " ")));
    }
    assertThat(all).contains("alarm disarm", "compact", "member replace", "move undo");
    for (var words : all) {
      switch (words) {
        case "compact" -> run(remedy("compact " + shop.put("k", "v").revision(), "shop"));
        case "member replace" -> replaceAndWait(remedy("member replace n3", "default"));
        case "move undo" ->
            assertThat(shell(remedy(words, "shop")).err()).contains("there is nothing to undo");
        default -> run(remedy(words, "shop"));
      }
    }
    showFindings("Array(11).fill({ what: '', remedy: '' })");
    runOnPage("#findings");
    browser.eval("document.querySelector('#findings').remove()");
  }

  private String remedy(String words, String group) {
    var command = new Gson().toJson(Map.of("words", words.split(" ", -1), "group", group));
    showFindings("[{ what: '', remedy: '', commands: [%s] }]".formatted(command));
    return commandsIn("#findings").getFirst();
  }

  private void showFindings(String findings) {
    browser.eval(
        """
        Promise.all([import('./lib/preact.js'), import('./problems.js')]).then(([preact, it]) => {
          document.querySelector('#findings')?.remove();
          const list = Object.assign(document.createElement('div'), { id: 'findings' });
          preact.render(it.problemList(%s, true, ''), document.body.appendChild(list));
        })
        """
            .formatted(findings));
  }

  /// This command waits until the new member votes, so the node is started meanwhile.
  private void replaceAndWait(String command) throws Exception {
    ask("#nodes", "Stop… n3");
    runInDialog();
    browser.awaitText("#problems", "n3 does not answer");
    var replacement = new FutureTask<>(() -> shell(command));
    Thread.ofVirtual().start(replacement);
    browser.awaitText("#problems", "The new member n3 waits for its node");
    ask("#nodes", "Start… n3");
    runInDialog();
    replacement.get().success();
  }

  private void users() throws Exception {
    go("users");
    ask("#users", "Add user");
    fill(Map.of("name", "root", "password", PASSWORD));
    runInDialog();
    ask("#users", "Grant role… to root");
    page.choose("role", "root");
    runInDialog();
    page.awaitRow("#users", "root", "Revoke");
    runOnPage("#auth");
    page.logIn("root", PASSWORD);

    go("users?group=shop");
    ask("#roles", "Add role");
    fill(Map.of("name", "-r $x"));
    runInDialog();
    for (var extent :
        Map.of("prefix", "the prefix -k", "key", "the key -k", "all", "all keys").entrySet()) {
      ask("#roles", "Grant permission… to -r");
      fill(Map.of("key", "-k"));
      page.choose("extent", extent.getKey());
      runInDialog();
      ask("#roles", "Revoke… read " + extent.getValue());
      runInDialog();
      page.awaitRow("#roles", "-r", "none");
    }

    ask("#users", "Add user");
    fill(Map.of("name", "a:b", "password", PASSWORD));
    browser.awaitText("dialog", "No command does the same");
    fill(Map.of("name", "-u 'x'"));
    runInDialog();
    ask("#users", "Grant role… to -u");
    page.choose("role", "-r $x");
    runInDialog();
    ask("#users", "Revoke… -r $x from -u");
    runInDialog();
    ask("#users", "Change password… of -u");
    fill(Map.of("password", PASSWORD));
    runInDialog();
    ask("#users", "Delete… -u");
    runInDialog();
    ask("#roles", "Delete… -r");
    runInDialog();
    page.awaitGone("-u 'x'");
    page.awaitGone("-r $x");
  }

  /// Changes the view without a reload, which would end the record of coverage.
  private void go(String fragment) {
    browser.eval("location.hash = " + new Gson().toJson(fragment));
  }

  /// Opens a dialog, and checks that it leaves the decision to the user.
  private void ask(String section, String button) {
    browser.click(section + " button", button);
    browser.awaitTrue("document.querySelector('dialog[open]')");
    assertThat(browser.count("dialog .primary:focus")).as("the focus in " + button).isZero();
    if (button.startsWith("Grant")) {
      assertThat(browser.count("dialog form:invalid")).as("a preselected right").isOne();
    }
  }

  private void fill(Map<String, String> fields) {
    fields.forEach((name, text) -> browser.type("dialog [name=%s]".formatted(name), text));
  }

  private String runInDialog() throws Exception {
    var output = runOnPage("dialog");
    closeDialog();
    return output;
  }

  private void closeDialog() {
    browser.click("dialog .close");
    browser.awaitTrue("!document.querySelector('dialog')");
  }

  private String runOnPage(String part) throws Exception {
    var output = new StringBuilder();
    for (var command : commandsIn(part)) {
      output.append(run(command));
    }
    return output.toString();
  }

  private List<String> commandsIn(String part) {
    var all = "[...document.querySelectorAll('%s .command')]".formatted(part);
    browser.awaitTrue(all + ".length");
    return texts(all + ".map((each) => each.textContent)");
  }

  private List<String> texts(String array) {
    return browser.eval(array).getAsJsonArray().asList().stream()
        .map(JsonElement::getAsString)
        .toList();
  }

  private String run(String command) throws Exception {
    var result = shell(command);
    assertThat(result.exit()).as("%s: %s%s", command, result.out(), result.err()).isZero();
    return result.out();
  }

  /// The password, for which a command asks on a terminal, is in the environment and on stdin.
  private Cluster.Ran shell(String command) throws Exception {
    ran.add(command);
    var input = Files.writeString(Files.createTempFile(directory, "in", null), PASSWORD + "\n");
    var builder =
        new ProcessBuilder("sh", "-c", command)
            .directory(directory.toFile())
            .redirectInput(input.toFile());
    var environment = builder.environment();
    environment.put("QUORATE_LIB", Built.LIB.toString());
    environment.put("ETCDCTL_PASSWORD", PASSWORD);
    environment.put("no_proxy", "127.0.0.1");
    environment.merge(
        "PATH", Built.ROOT.resolve("packaging/bin").toString(), (path, bin) -> bin + ":" + path);
    return Cluster.run(builder);
  }

  private List<String> unreachedSites() throws IOException {
    var coverage = browser.coverage();
    var unreached = new ArrayList<String>();
    for (var script : filesIn(SCRIPTS, ".js")) {
      var source = Files.readString(script);
      var url = page.origin() + "/console/" + script.getFileName();
      SITE.matcher(source)
          .results()
          .filter(site -> !coverage.hasRun(url, site.end() - 1))
          .map(site -> source.substring(0, site.end()).lines().count())
          .forEach(line -> unreached.add(script.getFileName() + ":" + line));
    }
    return unreached;
  }

  private static List<Path> filesIn(Path folder, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      var found = files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
      assertThat(found).isNotEmpty();
      return found;
    }
  }
}
