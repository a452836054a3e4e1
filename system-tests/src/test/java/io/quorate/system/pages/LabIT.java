package io.quorate.system.pages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.gson.JsonElement;
import com.sun.net.httpserver.HttpServer;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The page of `quorate lab` in Chromium.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LabIT {
  private static final String TIME = "Number(document.getElementById('time').dataset.time)";

  /// Lists what is covered, cut off or outside of the window. The ellipsis in the card of a client
  /// does not count, because the list of requests has the whole text.
  private static final String OBSTRUCTED =
      """
      (() => {
        scrollTo(0, 0);
        const all = (selector) => [...document.querySelectorAll(selector)]
            .map((element) => ({element, box: element.getBoundingClientRect()}))
            .filter(({box}) => box.width > 0 && box.height > 0);
        const name = ({element}) => (element.id || element.getAttribute('class')) + ': ' + element.textContent;
        const parts = all('header > *, #title, #note, #moments, #transport > *, .caption > *, .node .body, .card,'
            + ' .quorums span, .sentence, .inspector, .board div, .logs table, .glossary, .calls, #actions, footer');
        const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1
            && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
        const isOnNode = ({box}) => all('.node .body').some(({box: node}) => Math.hypot(
            Math.max(0, Math.abs(box.x + box.width / 2 - node.x - node.width / 2) - box.width / 2),
            Math.max(0, Math.abs(box.y + box.height / 2 - node.y - node.height / 2) - box.height / 2))
            < node.width / 2 - 4);
        return [
          ...parts.flatMap((one, position) => parts.slice(position + 1)
              .filter((other) => overlap(one.box, other.box))
              .map((other) => name(one) + ' overlaps ' + name(other))),
          ...all('.packet text').filter(isOnNode).map((each) => name(each) + ' covers a node'),
          ...all('#guide, .panel, #actions').filter(({box}) => box.right > innerWidth || box.bottom > innerHeight)
              .map((each) => name(each) + ' is outside of the window'),
          ...all('#note, .sentence, .logs td, .board div, .holder')
              .filter(({element}) => element.scrollHeight > element.clientHeight + 1
                  || element.scrollWidth > element.clientWidth + 1)
              .map((each) => name(each) + ' is cut off'),
        ].join('\\n');
      })()
      """;

  /// Lists the parts of a run that are not in sight together with the note and its buttons, and the
  /// words that are broken. It takes the position of the run.
  private static final String UNREADABLE_ON_A_PHONE =
      """
      (() => {
        const box = (selector) => document.querySelector(selector).getBoundingClientRect();
        const [note, buttons] = [box('#guide'), box('#moments')];
        const isBeside = note.right <= box('#panels').left;
        const [top, bottom] = isBeside ? [0, innerHeight] : [note.bottom, buttons.top];
        const panel = document.querySelectorAll('.panel')[%s];
        const parts = ['.diagram'];
        if (panel.querySelector('.remark')) parts.push('.remark');
        if (panel.querySelector('.client') && !isBeside) parts.push('.calls');
        const found = parts
            .map((part) => [part, panel.querySelector(part).getBoundingClientRect()])
            .filter(([, at]) => at.height === 0 || at.top < top || at.bottom > bottom)
            .map(([part]) => part + ' is out of sight');
        if (note.top < -1 || buttons.bottom > innerHeight || box('#note').bottom > buttons.top) {
          found.push('the guide is out of sight');
        }
        for (const heading of document.querySelectorAll('.calls th')) {
          if (heading.scrollWidth > heading.clientWidth) found.push(heading.textContent + ' overlaps');
        }
        for (const cell of document.querySelectorAll('.logs td, .calls td')) {
          for (const text of [...cell.childNodes].filter((each) => each instanceof Text)) {
            for (const word of text.data.matchAll(/[^ -]+/g)) {
              const range = new Range();
              range.setStart(text, word.index);
              range.setEnd(text, word.index + word[0].length);
              if (range.getClientRects().length > 1) found.push(word[0] + ' is broken');
            }
          }
        }
        return found.join();
      })()
      """;

  /// A script that lists the links of the diagram that have fewer than 12 uncovered pixels on which
  /// to tap.
  private static final String COVERED_LINKS =
      """
      [...document.querySelectorAll('.link')].filter((link) => {
        document.querySelector('.diagram').scrollIntoView({block: 'center'});
        const wire = link.querySelector('.wire');
        const matrix = wire.getScreenCTM();
        let free = 0;
        for (let way = 0; way < wire.getTotalLength(); way += 2 / matrix.a) {
          const {x, y} = wire.getPointAtLength(way).matrixTransform(matrix);
          if (link.contains(document.elementFromPoint(x, y))) free += 2;
        }
        return free < 12;
      }).map((link) => link.dataset.link).join()
      """;

  private final Browser browser = Browser.start();
  private final Follow lab = new Follow(Cluster.quorate("lab", "--scene", "free"));

  LabIT() throws IOException {}

  @BeforeEach
  void openFreePlay() throws IOException {
    browser.resize(1280, 900);
    browser.dark(false);
    open(urlOf(lab));
  }

  @AfterEach
  void pageHadNoErrors() {
    assertThat(browser.problems()).isEmpty();
  }

  @AfterAll
  void stop() throws Exception {
    try (lab;
        browser) {
      assertThat(lab.terminate()).isZero();
    }
  }

  private static String urlOf(Follow command) throws IOException {
    command.await("Ctrl-C");
    var line = command.lines().stream().filter(each -> each.contains("http://")).findFirst();
    return line.orElseThrow().replaceAll(".* ", "");
  }

  private void open(String url) {
    browser.open(url);
    awaitRun();
  }

  private void awaitRun() {
    browser.awaitTrue("document.body.dataset.busy === 'false'");
  }

  private void click(String selector) {
    browser.click(selector);
    awaitRun();
  }

  private void press(String selector, String key) {
    browser.eval("document.querySelector(\"%s\").focus()".formatted(selector));
    browser.press(key);
    awaitRun();
  }

  private void set(String id, Object value) {
    browser.eval(
        """
        { const field = document.getElementById('%s');
          field.value = '%s';
          field.dispatchEvent(new Event('change')); }
        """
            .formatted(id, value));
    awaitRun();
  }

  private long time() {
    return browser.eval(TIME).getAsLong();
  }

  /// Moves the slider to a number of milliseconds, or to its end.
  private void goTo(long millis) {
    set("time", millis * 1_000);
  }

  private void write(String key, String value) {
    browser.type("#key", key);
    browser.type("#value", value);
    click("#put");
  }

  @Test
  void stepsForwardsAndBackThroughAWrite() {
    write("k", "v");
    browser.awaitText(".sentence", "You ask n1: put k=v.");
    browser.awaitText("#stage", "Paused");
    click("#step");
    browser.awaitText(".sentence", "replicates entry");
    browser.awaitText(".logs .open", "k=v");
    press("#step", "ArrowRight");
    browser.awaitText(".sentence", "On “AppendEntries” from n1");
    assertThat(browser.count(".logs .open")).isEqualTo(2);
    browser.press("ArrowLeft");
    browser.awaitText(".sentence", "replicates entry");
    browser.awaitTrue(TIME + " < 100");
    assertThat(browser.text(".logs .open")).contains("k=v");
    assertThat(browser.count(".logs .open")).isOne();
  }

  @Test
  void playsAndPauses() {
    write("k", "v");
    set("speed", 10);
    click("#play");
    browser.awaitText(".calls", "stored at revision 2");
    browser.press(" ");
    browser.awaitText("#play", "Play");
    long paused = time();
    browser.eval("new Promise(done => setTimeout(done, 200))");
    assertThat(time()).isEqualTo(paused);
  }

  @Test
  void mouseCrashesANodeAndCutsALinkInAllThreeProtocols() {
    click("[data-view=all]");
    click("[data-protocol=zab] .diagram [data-node='0']");
    click("[data-protocol=zab] .inspector .fault");
    assertThat(browser.count(".node.down")).isEqualTo(3);
    goTo(1_000);
    assertThat(browser.count(".node.leader")).isEqualTo(3);
    assertThat(browser.text("[data-count='New leaders'] dd")).isEqualTo("1\n1\n1");
    click("[data-link='1-2']");
    assertThat(browser.count(".link.cut")).isEqualTo(3);
    goTo(5_000);
    assertThat(browser.count(".node.leader")).isZero();
    click("#heal");
    goTo(10_000);
    assertThat(browser.count(".node.leader")).isEqualTo(3);
    assertThat(browser.count(".node.down, .link.cut")).isZero();
  }

  @Test
  void leaderThatIsSlowedDownHandsOver() throws IOException {
    click(".diagram [data-node='0']");
    click(".inspector .slow");
    browser.awaitText(".sentence", "n1 gets only a tenth of its CPU time.");
    goTo(5_000);
    assertThat(browser.count(".node.leader[data-node='0']")).isOne();
    goTo(8_000);
    browser.screenshot("lab-slow-leader");
    assertThat(browser.count(".node.leader:not([data-node='0'])")).isOne();
  }

  @Test
  void mouseAndKeyboardDropMessages() {
    write("k", "v");
    goTo(5);
    browser.click(".packet", "AppendEntries from n1 to n2");
    assertThat(browser.text(".inspector")).contains("on its way", "“k=v” at index", "Commit index");
    click(".inspector .fault");
    browser.awaitText(".sentence", "The network drops “AppendEntries” from n1 to n2.");
    awaitRun();
    assertThat(browser.text(".inspector h3")).endsWith("lost");
    assertThat(browser.count(".inspector .fault[aria-disabled=true]")).isOne();
    press(".packet:has(path)", "Enter");
    browser.press("Tab");
    browser.press("Enter");
    browser.awaitText(".sentence", "from n1 to n3.");
    goTo(25);
    assertThat(browser.text("[data-count=Lost] dd")).isEqualTo("2");
    assertThat(browser.text(".calls")).contains("waiting…");
    goTo(2_000);
    assertThat(browser.text(".calls")).contains("stored");
  }

  @Test
  void actionInThePastReplacesLaterOnes() {
    goTo(1_000);
    write("late", "v");
    press("#step", "Home");
    press(".diagram [data-node='2']", "Enter");
    press(".inspector .fault", "Enter");
    browser.awaitText(".sentence", "n3 crashes.");
    browser.press("Enter");
    browser.awaitText(".sentence", "n3 restarts");
    goTo(3_000);
    assertThat(browser.text(".panel")).doesNotContain("late");
  }

  /// Presses Next twice, which skips the animation up to the next note.
  private void skipToNextNote() {
    long before = time();
    browser.eval(
        """
        { const next = document.getElementById('next');
          next.click();
          if (document.getElementById('play').textContent === 'Pause') next.click(); }
        """);
    assertThat(time()).isGreaterThan(before);
  }

  private void assertNothingIsObstructed() {
    assertThat(browser.eval(OBSTRUCTED).getAsString()).as(browser.text("#guide")).isEmpty();
  }

  @Test
  void courseLeadsFromQuestionsToLessonsWithNothingCoveredOnALaptop() throws IOException {
    browser.resize(1366, 768);
    set("scene", "copies");
    int scenes = browser.count("optgroup[label='The course'] option");
    assertThat(scenes).isPositive();
    for (int scene = 1; scene <= scenes; scene++) {
      assertThat(browser.text("#title")).startsWith(scene + " of " + scenes);
      assertThat(browser.text("#stage")).isEqualTo("Question");
      assertNothingIsObstructed();
      while (!browser.text("#stage").equals("Lesson")) {
        skipToNextNote();
        assertNothingIsObstructed();
      }
      browser.screenshot("lab-course-" + scene);
      click("#next");
    }
    assertThat(browser.text("#title")).isEqualTo("Free play");
  }

  private String visibleControls() {
    return browser
        .eval(
            """
            [...document.querySelectorAll('button, select, input, summary')]
                .filter((each) => each.checkVisibility()).map((each) => each.id).join(' ')
            """)
        .getAsString();
  }

  @Test
  void sceneAcrossRegionsBeginsWithTheRoundTripOfEachLink() throws IOException {
    assertThat(browser.count(".round-trip")).isZero();

    set("scene", "distance");

    assertThat(browser.count(".round-trip")).isEqualTo(3);
    assertThat(browser.text(".round-trip")).contains("round trip 20 ms");
    browser.screenshot("lab-distance");
    goTo(1_260);
    assertThat(browser.text("body")).contains("no node can have applied y=2 yet");
    browser.screenshot("lab-local-reads");
    assertThat(browser.text("#title")).contains("local reads");
    assertThat(browser.text(".caption option:checked")).isEqualTo("config");
    assertThat(browser.text(".node.leader .name"))
        .isEqualTo(
            browser
                .text("[aria-label$=config] th")
                .lines()
                .filter(name -> name.startsWith("★"))
                .findAny()
                .orElseThrow()
                .strip());
    assertThat(browser.text(".board .pending")).contains("n3", "ms until y=2");
    goTo(500);
    assertThat(browser.text(".caption option:checked")).isEqualTo("default");
  }

  @Test
  void firstSceneShowsDetailsOnlyOnRequest() {
    set("scene", "copies");
    assertThat(visibleControls()).isEqualTo("scene details previous next");
    skipToNextNote();
    assertThat(browser.text(".packet text")).isEqualTo("Copy\nCopy");
    goTo(90);
    assertThat(browser.text(".quorums")).contains("n1, n2, n3");
    assertThat(browser.text(".logs")).contains("x=red").doesNotContainPattern("(?<!n)[0-9]");
    assertThat(browser.text(".node text, .card")).doesNotContain("term", "revision");
    click("#details");
    assertThat(visibleControls()).contains("play", "put");
    assertThat(browser.text(".node text")).contains("term 2");
    click("#details");
    click("[data-link='1-2']");
    assertThat(visibleControls()).contains("play", "reset");
  }

  @Test
  void inspectorFollowsANodeThroughAnElection() throws IOException {
    browser.resize(1366, 768);
    set("scene", "split-vote");
    press(".diagram [data-node='3']", "Enter");
    assertThat(browser.text(".inspector"))
        .containsIgnoringWhitespaces(
            "Node n4", "Role follower Term 2 Voted for n1 Commit index 10");
    goTo(1_400);
    assertThat(browser.text(".inspector")).containsIgnoringWhitespaces("Term 3 Voted for n3");
    assertNothingIsObstructed();
    browser.screenshot("lab-inspector");
    browser.press("Escape");
    assertThat(browser.count(".inspector:not([hidden])")).isZero();
    assertThat(browser.count(".diagram [data-node='3']:focus")).isOne();
  }

  @Test
  void paxosForOneValueHasProposersAndNoLeader() {
    set("scene", "promise");
    goTo(60_000);
    assertThat(browser.count(".panel:last-child .node.proposer")).isEqualTo(2);
    assertThat(browser.text(".diagram text, .logs"))
        .doesNotContain("★", "leader", "Leader", "Heartbeat");
  }

  @Test
  void addressKeepsTheScene() throws IOException {
    // When its history is full, Chromium first drops the entries of pages that had no click.
    click("h1");
    set("scene", "write");
    set("scene", "zab");
    browser.eval("history.back()");
    browser.awaitText("#title", "Raft: a write");
    var address = browser.eval("location.href").getAsString();
    assertThat(address).endsWith("#write?protocol=raft");
    browser.eval("history.back()");
    browser.awaitText("#title", "Free play");
    int earlier = browser.requests().size();
    open(address);
    assertThat(browser.requests().stream().skip(earlier))
        .filteredOn(url -> url.endsWith("/run"))
        .hasSize(1);
    assertThat(browser.text("#title")).contains("Raft: a write");
  }

  @Test
  void addressThatIsNotValidGetsAMessage() throws IOException {
    Map.of(
            "#unknown", "there is no scene \"unknown\"",
            "#write?protocol=other", "no protocol \"other\"",
            "#write?protocl=zab", "the field \"protocl\"",
            "#free?nodes=9", "nodes must be a whole number from 3 to 7",
            "#free?actions=[{", "its list of actions is incomplete")
        .forEach((address, message) -> {
          open(browser.eval("location.origin").getAsString() + "/" + address);
          assertThat(browser.text("#error")).contains(message);
          assertThat(browser.text("#title")).isEqualTo("Free play");
          assertThat(browser.eval("location.hash").getAsString()).isEqualTo(address);
        });
    write("k", "v");
    assertThat(browser.eval("location.hash").getAsString()).startsWith("#free").contains("put");
  }

  @Test
  void addressGivesTheSameRunAfterALinkAndAfterBack() {
    set("nodes", 4);
    set("seed", 7);
    click("[data-view=zab]");
    write("a&b", "#?é %");
    click("[data-link='1-2']");
    goTo(6_000);
    browser.awaitTrue("location.hash.includes('at=6000000')");
    var picture = browser.text(".panel");
    assertThat(picture).contains("Zab", "n4", "a&b=#?é %", "stored");

    open(browser.eval("location.href").getAsString());
    assertThat(browser.text(".panel")).isEqualTo(picture);

    click("#reset");
    set("scene", "zab");
    browser.eval("history.go(-2)");
    browser.awaitText(".calls", "a&b");
    awaitRun();
    assertThat(browser.text(".panel")).isEqualTo(picture);
    assertThat(browser.count(".link.cut")).isOne();
  }

  @Test
  void titleNamesTheProtocolThatIsShown() {
    set("scene", "election");
    click("[data-view=zab]");
    assertThat(browser.text("#title")).endsWith("Zab: an election");
    assertThat(browser.text("#scene option:checked")).isEqualTo("3. Zab: an election");
  }

  @Test
  void dataCountTheKeysThatDoNotFit() throws IOException {
    var puts =
        IntStream.rangeClosed(1, 10)
            .mapToObj(
                "{\"kind\":\"put\",\"node\":0,\"key\":\"k%1$s\",\"value\":\"v\",\"at\":%1$s0000}"
                    ::formatted)
            .toList();
    open(urlOf(lab) + "#free?at=500000&actions=" + URLEncoder.encode(puts.toString(), UTF_8));
    assertThat(browser.text(".logs [data-node='0'] .data")).contains("k3=v", "k10=v", "+2 older");
    assertThat(browser.text(".calls th")).contains("+4 earlier");
  }

  @Test
  void slowedNodeIsMarkedUntilItIsSpedUp() {
    click(".diagram [data-node='2']");
    click(".inspector .slow");
    click(".inspector .fault");
    click(".inspector .fault");
    goTo(1_000);
    assertThat(browser.count(".node.slowed:not(.down)[data-node='2']")).isOne();
    assertThat(browser.text(".inspector .slow")).isEqualTo("Speed up");
    click(".inspector .slow");
    assertThat(browser.count(".node.slowed")).isZero();
    assertThat(browser.text(".inspector .slow")).isEqualTo("Slow down");
  }

  private void skipTo(String words) {
    while (!browser.text("#note").contains(words)) {
      skipToNextNote();
    }
  }

  @ParameterizedTest
  @CsvSource({"375, 667", "740, 340"})
  void phoneShowsEachNoteWithItsPictureAndWholeWords(int width, int height) throws IOException {
    browser.resize(width, height);
    var problems = new ArrayList<String>();
    for (var scene :
        browser
            .eval("[...document.getElementById('scene').options].map(o => o.value)")
            .getAsJsonArray()
            .asList()
            .stream()
            .map(JsonElement::getAsString)
            .filter(id -> !id.equals("free"))
            .toList()) {
      set("scene", scene);
      int run = 0;
      while (!browser.text("#stage").equals("Lesson")) {
        skipToNextNote();
        boolean runsDiffer = browser.text("#note").contains("the runs differ");
        run = runsDiffer ? 0 : run;
        problems.addAll(unreadable(scene, run));
        while (runsDiffer && run + 1 < browser.count(".panel")) {
          browser.click("#next", "Next run");
          problems.addAll(unreadable(scene, ++run));
          browser.screenshot("lab-phone-%s-%s-run-%s".formatted(width, scene, run));
        }
      }
      browser.screenshot("lab-phone-%s-%s".formatted(width, scene));
    }
    assertThat(problems).isEmpty();
    set("scene", "reads");
    skipTo("fails in the end");
    assertThat(browser.count(".calls .failed")).isEqualTo(3);
  }

  private List<String> unreadable(String scene, int run) {
    var found = browser.eval(UNREADABLE_ON_A_PHONE.formatted(run)).getAsString();
    return found.isEmpty()
        ? List.of()
        : List.of("%s at %s, run %s: %s".formatted(scene, time(), run, found));
  }

  private void assertInSight(String... selectors) {
    for (var selector : selectors) {
      var isOnTop =
          """
          { const element = document.querySelector('%s');
            const {x, y, width, height} = element.getBoundingClientRect();
            element.contains(document.elementFromPoint(x + width / 2, y + height / 2)) }
          """
              .formatted(selector);
      assertThat(browser.eval(isOnTop).getAsBoolean()).as(selector).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"free, 390, 664", "write, 360, 640", "free, 740, 340"})
  void phoneShowsTheHintAndPlayAndAnErrorAfterAWrite(String scene, int width, int height)
      throws IOException {
    browser.resize(width, height);
    set("scene", scene);
    for (int i = 0; i < 4; i++) {
      write("k", "v" + i);
    }
    assertInSight("#note", "#play");
    assertThat(browser.text(".calls th")).contains("earlier");
    assertThat(browser.eval(UNREADABLE_ON_A_PHONE.formatted(0)).getAsString())
        .doesNotContain("overlaps");

    browser.eval("window.fetch = () => Promise.reject(new Error())");
    write("k", "lost");
    assertInSight("#error", "#play", "#put");
    browser.screenshot("lab-phone-%s-action".formatted(width));
  }

  @Test
  void entryWithSeveralWritesListsThem() throws IOException {
    write("x", "red");
    write("y", "2");
    write("x", "blue");
    goTo(500);
    assertThat(browser.eval("document.querySelector('.logs .decided').title").getAsString())
        .isEqualTo("x=red, y=2, x=blue (decided)");
    assertThat(browser.text(".glossary")).contains("x=red +2: one entry", "x=red, y=2, x=blue");
    browser.screenshot("lab-batch");
  }

  @Test
  void changedPlainSceneHasTheButtonThatItsNoteNames() {
    set("scene", "copies");
    click("[data-link='1-2']");
    browser.awaitTrue("location.hash.includes('actions')");
    open(browser.eval("location.href").getAsString());
    assertThat(browser.text("#note")).contains("Start over");
    assertThat(visibleControls()).contains("reset").doesNotContain("details");
  }

  @Test
  void spaceOpensTheLegendThatHasTheFocus() {
    press("#legend summary", " ");
    assertThat(browser.count("#legend[open]")).isOne();
    assertThat(browser.text("#play")).isEqualTo("Play");
  }

  @Test
  void chosenProtocolStaysForTheNextScenes() {
    set("scene", "election");
    click("[data-view=zab]");
    goTo(60_000);
    click("#next");
    assertThat(browser.text("#title")).endsWith("Raft: a split vote");
    goTo(60_000);
    click("#next");
    assertThat(browser.text("#title")).endsWith("Zab: a write");

    set("scene", "compare");
    assertThat(browser.count(".panel")).isEqualTo(3);
    set("scene", "reads");
    assertThat(browser.text(".caption h2")).isEqualTo("Zab");
  }

  @Test
  void addressOfAnEarlierRunStaysWhileTheLabIsStopped() throws Exception {
    try (var stopping = new Follow(Cluster.quorate("lab", "--scene", "write"))) {
      open(urlOf(stopping));
      click("h1");
      set("scene", "zab");
      stopping.terminate();
      browser.eval("history.back()");
      browser.awaitText("#error", "Is quorate lab still running?");
      awaitRun();
      assertThat(browser.eval("location.hash").getAsString()).isEqualTo("#write?protocol=raft");
    }
  }

  @Test
  void phoneCanTapEachLinkOfALargeCluster() throws IOException {
    browser.resize(375, 667);
    for (int nodes = 5; nodes <= 7; nodes++) {
      set("nodes", nodes);
      assertThat(browser.eval(COVERED_LINKS).getAsString()).as("%s nodes", nodes).isEmpty();
    }
    browser.screenshot("lab-phone-seven");
  }

  @Test
  void checkOfTheLayoutFindsAFormAboveTheSentence() {
    browser.resize(1366, 600);
    browser.eval("document.getElementById('actions').style.cssText = 'position: fixed; bottom: 0'");
    assertThat(browser.eval(OBSTRUCTED).getAsString())
        .contains("overlaps actions", "outside of the window");
  }

  @Test
  void nextPlaysUpToANoteAndAnActionEndsTheNotes() {
    set("scene", "write");
    set("speed", 10);
    click("#next");
    browser.awaitText("#note", "A writes at the leader.");
    browser.awaitText("#play", "Play");
    assertThat(browser.text("[data-client=A]")).contains("put x=1", "waiting…");
    assertThat(browser.text(".quorums")).contains("1 of the 2 needed");
    skipToNextNote();
    skipToNextNote();
    assertThat(browser.count(".band.reached")).isOne();
    browser.press("p");
    browser.awaitText("#note", "A still waits");
    click(".diagram [data-node='0']");
    assertThat(browser.text("#note")).contains("A still waits");
    click(".inspector .fault");
    browser.awaitText("#note", "You have changed the run");
    click("#reset");
    browser.awaitText("#stage", "Question");
  }

  @Test
  void timersRunDownAndOwnEntriesAppearOnRequest() {
    set("scene", "election");
    var timer =
        "parseFloat(document.querySelector(\"[data-node='1']"
            + " .timer\").getAttribute('stroke-dasharray'))";
    goTo(400);
    double early = browser.eval(timer).getAsDouble();
    goTo(900);
    assertThat(browser.eval(timer).getAsDouble()).isCloseTo(early - 0.25, within(0.01));
    goTo(4_000);
    assertThat(browser.text(".logs")).contains("x=1").doesNotContain("become lessor");
    click("#upkeep");
    assertThat(browser.text(".logs")).contains("x=1", "become lessor: a new leader takes over");
  }

  @Test
  void brokenRunStandsBesideTheRealOneAndTakesNoActions() {
    set("scene", "no-fence");
    goTo(60_000);
    assertThat(browser.text(".board")).contains("Holder", "Token", "Lease");
    assertThat(browser.text(".panel:first-child td.data")).contains("owner=B").doesNotContain("A2");
    assertThat(browser.text(".panel:first-child .refused")).contains("owner=A2");
    assertThat(browser.text(".panel:last-child td.data")).contains("owner=A2");
    assertThat(browser.text(".panel:last-child .remark")).contains("has overwritten");
    assertThat(browser.text(".panel:last-child .card.failed")).contains("wrong: stored");
    assertThat(browser.count(".link[role=button], .inspector .fault, #actions:not([hidden])"))
        .isZero();
  }

  @Test
  void everySceneShowsItsOutcomeOnWideAndNarrowScreens() throws IOException {
    for (var scene :
        List.of(
            List.of("election", "stored"),
            List.of("write", "stored"),
            List.of("minority", "no answer in time"),
            List.of("reads", "has not reached revision"),
            List.of("fence", "stopped by the fence"),
            List.of("transaction", "“1”"),
            List.of("switch", "era 2 runs Multi-Paxos"),
            List.of("partial", "reaches no leader"))) {
      set("scene", scene.getFirst());
      goTo(60_000);
      assertThat(browser.text(".calls")).as(scene.getFirst()).contains(scene.getLast());
      browser.screenshot("lab-" + scene.getFirst());
    }
    assertThat(browser.count(".panel")).isEqualTo(3);
    assertThat(browser.count(".leader")).isOne();
    assertThat(browser.count("[data-protocol=paxos] .leader")).isOne();
    browser.dark(true);
    browser.resize(380, 900);
    browser.screenshot("lab-narrow-dark");
    assertThat(browser.eval("document.documentElement.scrollWidth").getAsInt())
        .isLessThanOrEqualTo(380);
  }

  @Test
  void savedRunPlaysAloneAndKeepsTextAsText(@TempDir Path directory) throws IOException {
    var markup = "</script><b>é</b>";
    write("k", markup);
    goTo(100);
    assertThat(browser.text(".calls")).contains(markup);
    browser.eval(
        """
        HTMLAnchorElement.prototype.click = () => {};
        URL.createObjectURL = (blob) => { window.download = blob; return 'blob:'; };
        """);
    click("[data-view=paxos]");
    click("#save");
    var file = directory.resolve("run.html");
    Files.writeString(file, browser.eval("window.download.text()").getAsString());
    int earlier = browser.requests().size();
    open(file.toUri().toString());
    assertThat(browser.text(".caption h2")).isEqualTo("Multi-Paxos");
    click("[data-view=zab]");
    set("speed", 10);
    click("#play");
    browser.awaitText(".calls", "stored at revision 2");
    assertThat(browser.text(".calls")).contains(markup);
    assertThat(browser.count("b, .link[role=button], .inspector .fault, #actions:not([hidden])"))
        .isZero();
    assertThat(browser.requests().stream().skip(earlier)).noneMatch(url -> url.startsWith("http"));
  }

  @Test
  void replaysASeedInPartsAndSaysWhenTheLabIsGone() throws Exception {
    try (var replay = new Follow(Cluster.quorate("lab", "--seed=3", "--protocol=zab", "--at=10"))) {
      open(urlOf(replay));
      assertThat(browser.text("#guide")).contains("Seed 3", "violates no invariant");
      assertThat(browser.text("#status")).contains("Loaded: 10.000 s");
      goTo(8_000);
      assertThat(browser.text("#status")).contains("Loaded: 7.980 s");
      assertThat(browser.text("#guide")).contains("Latest fault");
      // In this seed, --protocol applies to the third group, which is a tree.
      browser.eval(
          """
          { const choice = document.querySelector('.caption select');
            choice.value = '3';
            choice.dispatchEvent(new Event('change')); }
          """);
      assertThat(browser.text("[data-protocol=zab] .diagram")).contains("epoch");
      browser.screenshot("lab-seed");
      replay.terminate();
      click("#rewind");
      browser.awaitText("#error", "Is quorate lab still running?");
    }
  }

  @Test
  void commandSavesAScene(@TempDir Path directory) throws Exception {
    var file = directory.resolve("fence.html");
    try (var save = new Follow(Cluster.quorate("lab", "--scene", "fence", "--save", "" + file))) {
      assertThat(save.exit()).isZero();
    }
    open(file.toUri().toString());
    goTo(60_000);
    assertThat(browser.text(".calls")).contains("stopped by the fence");
  }

  @Test
  void anotherPageCannotOpenTheLab() throws IOException {
    var other = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    var page = "<a href=\"%s\">lab</a>".formatted(urlOf(lab)).getBytes(UTF_8);
    other.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
          }
        });
    other.start();
    try {
      browser.open("http://127.0.0.1:%s/".formatted(other.getAddress().getPort()));
      browser.click("a");
      browser.awaitText("body", "The lab answers only its own page.");
    } finally {
      other.stop(0);
    }
  }
}
