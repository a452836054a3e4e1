package io.quorate.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.DebianPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The decisions of the chart's scripts that delete data or stop pods. [ChartIT] runs them with
/// real nodes.
class ChartScriptsIT {
  private static final Path SCRIPTS = Path.of(Release.CHART, "scripts");

  @TempDir Path directory = Path.of("");
  private Path data = Path.of("");

  @BeforeEach
  void createData() throws IOException {
    data = Files.createDirectories(directory.resolve("node"));
  }

  private void standIn(String name, String body) throws IOException {
    var program = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body);
    assertThat(program.toFile().setExecutable(true)).isTrue();
  }

  /// @param quorate the body of a script that stands in for that command
  private Ran run(String quorate, String script, String... arguments) throws Exception {
    standIn("quorate", quorate);
    var command = new ArrayList<>(List.of("sh", SCRIPTS.resolve(script).toString()));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command);
    builder.environment().put("PATH", directory + ":" + System.getenv("PATH"));
    builder.environment().put("QUORATE_DATA_DIR", data.toString());
    builder.environment().put("REJOIN_SECONDS", "60");
    return Cluster.run(builder);
  }

  @Test
  void scriptsHaveNoLint() throws Exception {
    var command =
        new ArrayList<>(List.of(DebianPrograms.find("shellcheck", "shellcheck").toString()));
    try (var scripts = Files.list(SCRIPTS)) {
      scripts.forEach(script -> command.add(script.toString()));
    }
    Cluster.run(command).success();
  }

  @Test
  void memberKeepsItsData() throws Exception {
    assertThat(run("echo \"$@\"", "start.sh", "--name=a").success()).isEqualTo("server --name=a");
    assertThat(data).exists();
  }

  @Test
  void removedMemberWaitsBeforeItStartsEmpty() throws Exception {
    var removal = Instant.now().minusSeconds(57);
    Files.setLastModifiedTime(Files.createFile(data.resolve("removed")), FileTime.from(removal));
    run("", "start.sh").success();
    assertThat(Duration.between(removal, Instant.now())).isGreaterThan(Duration.ofSeconds(58));
    assertThat(data).doesNotExist();
  }

  @Test
  void inconsistentBackupReplacesNoOther() throws Exception {
    var good = Files.createDirectories(data.resolve("20200101T000000Z"));
    var ran = run("mkdir \"$3\"; echo '{\"consistent\":false}'", "backup.sh", data.toString(), "1");
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("not kept");
    assertThat(good).exists();
    assertThat(data.resolve("latest")).doesNotExist();
  }

  /// The pods answer with these statuses, and further ones do not exist.
  @ParameterizedTest
  @CsvSource({
    "200 200 200, 3, ''",
    "503 200 200, 3, q-0 is not ready",
    "200 none 200, 3, q-1 is not ready",
    "none 200 200, 5, q-0 is not ready",
    "200 200 200 503 200, 5, q-3 is not ready",
    "200 200 200, 5, ''",
    "200 200 503, 3, ''",
    "200 200 200 503 200, 3, ''",
    "503 none 503, 3, ''",
  })
  void upgradeRestartsNoPodWhileAnotherIsDown(String statuses, String replicas, String refusal)
      throws Exception {
    var answers = new StringBuilder("case $3 in\n");
    var each = statuses.split(" ", -1);
    for (int ordinal = 0; ordinal < each.length; ordinal++) {
      var answer = each[ordinal].equals("none") ? "false" : "echo HTTP/1.1 " + each[ordinal] + " X";
      answers.append("q-%s.nodes) %s;;\n".formatted(ordinal, answer));
    }
    standIn("bash", answers + "esac");
    var ran = run("", "check.sh", "q", "nodes", replicas);
    assertThat(ran.exit()).isEqualTo(refusal.isEmpty() ? 0 : 1);
    assertThat(ran.err()).contains(refusal);
  }

  @Test
  void upgradeStopsIfThePodsCannotBeAsked() throws Exception {
    standIn("bash", "exit 127");
    assertThat(run("", "check.sh", "q", "nodes", "3").exit()).isNotZero();
  }

  @Test
  void restoreLeavesExistingDataAlone() throws Exception {
    assertThat(run("exit 1", "restore.sh", "backup").success()).contains("this node has data");
    assertThat(data).exists();
  }
}
