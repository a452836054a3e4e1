package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.node.settings.Protocols;
import io.quorate.server.disk.Directories;
import io.quorate.system.Cluster;
import io.quorate.system.pages.Browser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Tests `./quorate compare` with the launcher and real processes.
class CompareIT {
  private static final String LAUNCHER =
      Path.of("..", "quorate").toAbsolutePath().normalize().toString();

  private final Path directory = Path.of("target", "it", "compare").toAbsolutePath();

  private List<String> compare(String... arguments) throws Exception {
    Directories.delete(directory);
    Files.createDirectories(directory.resolve("data"));
    var command = new ArrayList<>(List.of(LAUNCHER, "compare", "--data-dir=data"));
    command.addAll(List.of(arguments));
    return command;
  }

  private void nothingIsLeft() throws Exception {
    try (var left = Files.list(directory.resolve("data"))) {
      assertThat(left).isEmpty();
    }
    assertThat(
            ProcessHandle.allProcesses()
                .filter(process ->
                    process.info().commandLine().orElse("").contains(directory.toString())))
        .isEmpty();
  }

  private Process start(String... arguments) throws Exception {
    return new ProcessBuilder(Cluster.interruptible(compare(arguments)))
        .directory(directory.toFile())
        .redirectOutput(directory.resolve("out").toFile())
        .redirectError(directory.resolve("err").toFile())
        .start();
  }

  /// Ends a running comparison with a signal, so that it ends its nodes.
  private static void end(Process process) throws Exception {
    process.destroy();
    assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void quickRunWritesThePage() throws Exception {
    var process = start("--quick", "--output=page.html", "--json=figures.json");
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
    } finally {
      end(process);
    }
    assertThat(process.exitValue()).as(Files.readString(directory.resolve("err"))).isZero();
    assertThat(directory.resolve("out"))
        .content()
        .contains("puts/s, 64 clients", "after SIGKILL", "Recommendations");
    assertThat(directory.resolve("page.html")).content().contains("<svg", "serializable gets/s");
    var figures =
        JsonParser.parseString(Files.readString(directory.resolve("figures.json")))
            .getAsJsonObject();
    for (var metric : figures.getAsJsonArray("metrics")) {
      assertThat(metric.getAsJsonObject().getAsJsonObject("of").keySet())
          .as(metric.toString())
          .containsExactlyElementsOf(Protocols.names());
    }
    nothingIsLeft();
  }

  @Test
  void pageWithRealProcessesAndRegionsBeginsWithTheConfiguration() throws Exception {
    var process =
        start(
            "--quick",
            "--nodes=3",
            "--seeds=1",
            "--round-trips=eu:us=12,eu:asia=70,us:asia=140",
            "--clients=eu=50,us=30,asia=20");
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
    } finally {
      end(process);
    }
    assertThat(process.exitValue()).as(Files.readString(directory.resolve("err"))).isZero();
    try (var browser = Browser.start()) {
      browser.open(directory.resolve("compare.html").toUri().toString());
      assertThat(browser.text("main > :first-child"))
          .containsSubsequence(
              "Take raft with 3 voters",
              "quorate group create app --protocol raft --replicas 3 --zones asia,eu,us"
                  + " --leader-zone eu --local-reads 110ms",
              "A fail-over",
              "too few samples",
              "Next best is",
              "--leader-lease");
      assertThat(browser.text("#recommendation td:first-child")).isEqualTo("asia\neu\nus");
      assertThat(browser.text("h2")).contains("Real processes", "in your regions");
      browser.eval("document.querySelectorAll('details').forEach(each => each.open = true)");
      for (int width : List.of(1280, 375)) {
        browser.resize(width, 1800);
        browser.screenshot("compare-" + width);
        assertThat(browser.eval("document.documentElement.scrollWidth").getAsInt())
            .isLessThanOrEqualTo(width);
      }
      assertThat(browser.problems()).isEmpty();
    }
    nothingIsLeft();
  }

  @Test
  void ctrlCStopsEveryProcess() throws Exception {
    var process = start("--quick", "--real-only");
    try {
      Awaitility.await().atMost(PATIENCE).until(() -> process.descendants().count() == 3);
      Cluster.run(List.of("kill", "-INT", String.valueOf(process.pid())));
      assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    } finally {
      end(process);
    }
    assertThat(directory.resolve("compare.html")).doesNotExist();
    nothingIsLeft();
  }
}
