package io.quorate.system.pages;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.server.disk.Directories;
import io.quorate.system.Tools;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/// A headless Chromium with one tab. Input arrives as real events of mouse and keyboard.
///
/// Elements are named by CSS selectors. An action waits until its element exists and is enabled.
public final class Browser implements AutoCloseable {
  private static final Map<String, Integer> KEY_CODES =
      Map.of(
          "Backspace", 8,
          "Tab", 9,
          "Enter", 13,
          "Escape", 27,
          "End", 35,
          "Home", 36,
          "ArrowLeft", 37,
          "ArrowUp", 38,
          "ArrowRight", 39,
          "ArrowDown", 40);

  private static final String PREFERENCES =
      """
      {"profile": {"content_settings": {"exceptions": {"auto_select_certificate":
        {"https://127.0.0.1:*,*": {"setting": {"filters": [{}]}}}}}}}
      """;

  private final List<String> problems = new CopyOnWriteArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Path profile;
  private final Process process;
  private final DevTools tab;

  private Browser(Path profile, Process process) throws IOException {
    this.profile = profile;
    this.process = process;
    var address = profile.resolve("DevToolsActivePort");
    patiently().until(() -> Files.exists(address) && Files.readAllLines(address).size() == 2);
    var lines = Files.readAllLines(address);
    tab = new DevTools(URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1)), this::onEvent);
    for (var domain : List.of("Page", "Runtime", "Log", "Network")) {
      tab.call(domain + ".enable", Map.of());
    }
    tab.call("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
    tab.call(
        "Page.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", profile.toString()));
    resize(1280, 900);
  }

  public static Browser start() throws IOException {
    return start(Map.of());
  }

  /// A browser with the certificates of a home directory. It sends its client certificate without
  /// asking, because a headless browser shows no dialog.
  public static Browser startWithHome(Path home) throws IOException {
    return start(Map.of("HOME", home.toString(), "XDG_DATA_HOME", home + "/.local/share"));
  }

  private static Browser start(Map<String, String> environment) throws IOException {
    var program =
        Stream.of("chromium", "chromium-browser", "google-chrome")
            .flatMap(name -> Tools.onPath(name).stream())
            .findFirst()
            .orElseThrow(() -> Tools.missing("chromium", "install it and put it on PATH"));
    var target = Files.createDirectories(Path.of("target").toAbsolutePath());
    var profile = Files.createTempDirectory(target, "chromium");
    Files.writeString(
        Files.createDirectory(profile.resolve("Default")).resolve("Preferences"), PREFERENCES);
    var command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-dev-shm-usage",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // Chromium's sandbox refuses root
    }
    command.add("about:blank");
    var builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    var process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(target.resolve("chromium.log").toFile())
            .start();
    try {
      return new Browser(profile, process);
    } catch (IOException | RuntimeException | AssertionError e) {
      end(process);
      throw e;
    }
  }

  private void onEvent(String name, JsonObject event) {
    switch (name) {
      case "Runtime.exceptionThrown" -> problems.add(event.get("exceptionDetails").toString());
      case "Network.requestWillBeSent" ->
          requests.add(event.getAsJsonObject("request").get("url").getAsString());
      case "Network.webSocketCreated" -> requests.add(event.get("url").getAsString());
      case "Log.entryAdded" -> {
        var entry = event.getAsJsonObject("entry");
        if (entry.get("level").getAsString().equals("error")
            && !entry.get("source").getAsString().equals("network")) {
          problems.add(entry.get("text").getAsString());
        }
      }
      default -> {}
    }
  }

  /// Uncaught exceptions and violations of the content security policy, since the start.
  public List<String> problems() {
    return List.copyOf(problems);
  }

  /// The URLs that pages have requested since the start.
  public List<String> requests() {
    return List.copyOf(requests);
  }

  /// Loads a page anew, even if only the fragment of the URL differs.
  public void open(String url) {
    tab.call("Page.navigate", Map.of("url", "about:blank"));
    var result = tab.call("Page.navigate", Map.of("url", url));
    assertThat(result.get("errorText")).as(url).isNull();
    awaitTrue("location.href !== 'about:blank' && document.readyState === 'complete'");
  }

  /// Waits until the page has moved to another origin by itself. Evaluations fail meanwhile.
  public void awaitVisit(String origin) {
    patiently()
        .ignoreExceptionsInstanceOf(AssertionError.class)
        .until(() -> eval("location.origin").getAsString().equals(origin));
  }

  /// The value of a JavaScript expression. A promise is awaited.
  public JsonElement eval(String expression) {
    var answer =
        tab.call(
            "Runtime.evaluate",
            Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
    assertThat(answer.get("exceptionDetails")).as(expression).isNull();
    var result = answer.getAsJsonObject("result");
    return result.has("value") ? result.get("value") : JsonNull.INSTANCE;
  }

  /// The visible text of all matching elements, one per line.
  public String text(String selector) {
    return eval(all(selector) + ".map(e => e.innerText ?? e.textContent).join('\\n')")
        .getAsString();
  }

  public int count(String selector) {
    return eval(all(selector) + ".length").getAsInt();
  }

  public void awaitText(String selector, String part) {
    patiently().untilAsserted(() -> assertThat(text(selector)).as(selector).contains(part));
  }

  public void awaitTrue(String expression) {
    patiently().alias(expression).until(() -> eval("Boolean(" + expression + ")").getAsBoolean());
  }

  public void click(String selector) {
    click(selector, "");
  }

  /// Clicks the first matching element whose text or label contains `text`.
  public void click(String selector, String text) {
    patiently()
        .alias(selector + " with the text '" + text + "'")
        .until(() -> tryToClick(selector, text));
  }

  /// Tries to click an element. If the element moves away before the click arrives, the click has
  /// no effect.
  private boolean tryToClick(String selector, String text) {
    var centre =
        """
        (() => {
          const e = %s.find(e => !e.disabled
              && (e.textContent + (e.getAttribute('aria-label') ?? '')).includes(%s));
          if (!e) return null;
          e.scrollIntoView({block: 'center', inline: 'nearest'});
          const box = e.getClientRects()[0];
          if (!box) return null;
          window.hasClickMissed = false;
          addEventListener('click', click => {
            const now = e.getClientRects()[0] ?? box;
            hasClickMissed = !e.contains(click.target) && (now.x !== box.x || now.y !== box.y);
            if (hasClickMissed) {
              click.preventDefault();
              click.stopPropagation();
            }
          }, {capture: true, once: true});
          return {x: box.x + box.width / 2, y: box.y + box.height / 2};
        })()
        """
            .formatted(all(selector), new JsonPrimitive(text));
    if (!(eval(centre) instanceof JsonObject at)) {
      return false;
    }
    for (var type : List.of("mousePressed", "mouseReleased")) {
      tab.call(
          "Input.dispatchMouseEvent",
          Map.of(
              "type", type, "x", at.get("x"), "y", at.get("y"), "button", "left", "clickCount", 1));
    }
    return eval("!window.hasClickMissed").getAsBoolean();
  }

  /// Replaces the text of a field.
  public void type(String selector, String text) {
    awaitTrue(all(selector) + ".length");
    eval(all(selector) + ".slice(0, 1).forEach(e => { e.focus(); e.select(); })");
    if (text.isEmpty()) {
      press("Backspace");
    } else {
      tab.call("Input.insertText", Map.of("text", text));
    }
  }

  /// @param key a character, or a name such as `Enter` or `ArrowLeft`
  public void press(String key) {
    int code = KEY_CODES.getOrDefault(key, (int) key.toUpperCase(Locale.ROOT).charAt(0));
    var text = key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
    for (var type : List.of(text.isEmpty() ? "rawKeyDown" : "keyDown", "keyUp")) {
      tab.call(
          "Input.dispatchKeyEvent",
          Map.of("type", type, "key", key, "windowsVirtualKeyCode", code, "text", text));
    }
  }

  /// Waits until a file is downloaded. It is deleted when the browser closes.
  public Path awaitDownload(String name) {
    var file = profile.resolve(name);
    patiently().until(() -> Files.exists(file) && Files.size(file) > 0);
    return file;
  }

  /// Begins to record which code of the pages runs.
  void startCoverage() {
    tab.call("Profiler.enable", Map.of());
    tab.call("Profiler.startPreciseCoverage", Map.of("callCount", true, "detailed", true));
  }

  ScriptCoverage coverage() {
    return new Gson()
        .fromJson(tab.call("Profiler.takePreciseCoverage", Map.of()), ScriptCoverage.class);
  }

  /// The CPU time that the tab's main thread takes for an action, and for drawing its result.
  Duration cpuTimeOf(Runnable action) {
    tab.call("Performance.enable", Map.of("timeDomain", "threadTicks"));
    double before = taskSeconds();
    action.run();
    awaitFrame();
    double seconds = taskSeconds() - before;
    tab.call("Performance.disable", Map.of());
    return Duration.ofMillis(Math.round(1_000 * seconds));
  }

  private double taskSeconds() {
    return tab.call("Performance.getMetrics", Map.of()).getAsJsonArray("metrics").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(metric -> metric.get("name").getAsString().equals("TaskDuration"))
        .findAny()
        .orElseThrow()
        .get("value")
        .getAsDouble();
  }

  private void awaitFrame() {
    eval("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
  }

  public void resize(int width, int height) {
    tab.call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /// Chooses the colour scheme that the user prefers.
  public void dark(boolean isDark) {
    var scheme = Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light");
    tab.call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
  }

  /// Saves the window as `target/screenshots/NAME.png`.
  public void screenshot(String name) throws IOException {
    awaitFrame();
    var data = tab.call("Page.captureScreenshot", Map.of()).get("data").getAsString();
    var directory = Files.createDirectories(Path.of("target", "screenshots"));
    Files.write(directory.resolve(name + ".png"), Base64.getDecoder().decode(data));
  }

  private static String all(String selector) {
    return "[...document.querySelectorAll(%s)]".formatted(new JsonPrimitive(selector));
  }

  private static ConditionFactory patiently() {
    return await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .pollInSameThread();
  }

  private static void end(Process process) {
    var all = Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }

  @Override
  public void close() {
    tab.close();
    end(process);
    // A child process may still write while it dies.
    patiently().ignoreExceptions().untilAsserted(() -> Directories.delete(profile));
  }
}
