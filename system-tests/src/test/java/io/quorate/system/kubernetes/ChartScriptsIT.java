package io.quorate.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.DebianPrograms;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The decisions of the chart's scripts that delete data or stop pods. The package `deployment`
/// runs them with real nodes.
class ChartScriptsIT {
  private static final Path SCRIPTS = Built.ROOT.resolve("packaging/chart/scripts");

  /// The output of `group list` in a cluster with a placed group.
  private static final String PLACED =
      """
      {"groups":[{"group":"default","protocol":"raft"},{"group":"a","protocol":"zab","replicas":3}]}\
      """;

  @TempDir Path directory = Path.of("");
  private Path data = Path.of("");

  /// What `check.sh` learns about a release that an upgrade does not change.
  private static final Map<String, String> INSTALLED =
      Map.of("INSTALLED_DEFAULTS", "safe", "INSTALLED_STEP", "3", "STEP", "3");

  private final Map<String, String> variables = new HashMap<>();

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
    builder.environment().putAll(variables);
    builder.environment().put("REJOIN_SECONDS", "60");
    return Cluster.run(builder);
  }

  @Test
  @Tag(Suite.LINT)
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
  void zoneComesFromTheLabelOrTheConfigMapOrTheLastStart() throws Exception {
    var zones = Files.createDirectories(directory.resolve("zones"));
    Files.writeString(zones.resolve("listed"), "a");
    var quorate = "echo \"zone=$QUORATE_DEFAULT_ZONE\"";
    variables.putAll(Map.of("ZONES", zones.toString(), "MACHINE", "new"));
    var unlisted = run(quorate, "start.sh");
    assertThat(unlisted.success()).isEqualTo("zone=");
    assertThat(unlisted.err()).contains("no zone for the machine new");
    for (var machine : List.of("listed", "new")) {
      variables.put("MACHINE", machine);
      assertThat(run(quorate, "start.sh").success()).isEqualTo("zone=a");
    }
    variables.putAll(Map.of("MACHINE", "listed", "QUORATE_DEFAULT_ZONE", "b"));
    assertThat(run(quorate, "start.sh").success()).isEqualTo("zone=b");
  }

  /// Shrinks a cluster of the five members `a0` to `a4`.
  ///
  /// @param groups the output of `group list`
  /// @param cases further cases for the arguments of `quorate`
  /// @return the commands that change members
  private List<String> shrink(int replicas, String groups, String cases, int exit)
      throws Exception {
    var calls = Files.writeString(directory.resolve("calls"), "");
    var quorate =
        """
        case $2 in drain | remove) echo "$*" | sed 's/member //; s/ --timeout.*//' >>%s;; esac
        case $* in
          'member list'*) for n in 0 1 2 3 4; do echo "a$n q-$n http://q-$n.nodes:2380"; done;;
          'group list'*) echo '%s';;
          %s
        esac
        """
            .formatted(calls, groups, cases);
    var ran = run(quorate, "shrink.sh", "q", "nodes", String.valueOf(replicas), "3");
    assertThat(ran.exit()).as(ran.err()).isEqualTo(exit);
    return Files.readAllLines(calls);
  }

  @Test
  void shrinkDrainsOnlyWithPlacementAndThreeRemainingNodes() throws Exception {
    assertThat(shrink(3, PLACED, "", 0))
        .containsExactly(
            "drain a4 --no-wait",
            "drain a3 --no-wait",
            "drain a4",
            "drain a3",
            "remove a4",
            "remove a3");
    assertThat(shrink(3, "{}", "", 0)).containsExactly("remove a4", "remove a3");
    assertThat(shrink(1, PLACED, "", 0)).hasSize(4).allMatch(call -> call.startsWith("remove"));
    assertThat(shrink(5, PLACED, "", 0)).isEmpty();
  }

  @Test
  void unfinishedDrainRemovesNoMember() throws Exception {
    assertThat(shrink(4, PLACED, "'member drain a4 --timeout'*) exec sleep 60;;", 1))
        .containsExactly("drain a4 --no-wait", "drain a4");
  }

  @Test
  void shrinkContinuesWithAMemberThatIsLeaving() throws Exception {
    var leaving = "'member drain a4'*) echo 'no member has this name or id' >&2; exit 1;;";
    assertThat(shrink(3, PLACED, leaving, 0)).endsWith("drain a3", "remove a4", "remove a3");
  }

  @Test
  void placementKeepsTheOperatorsNumberOfVoters() throws Exception {
    var quorate = "if [ $2 = list ]; then echo '%s'; else echo \"$*\"; fi";
    assertThat(run(quorate.formatted(PLACED), "place.sh", "upgrade", "q-9").success())
        .contains("group set default --replicas 7");
    var own = PLACED.replace("\"raft\"}", "\"raft\",\"replicas\":5}");
    assertThat(run(quorate.formatted(own), "place.sh", "upgrade", "q-9").success())
        .doesNotContain("group set");
  }

  @Test
  void silentClusterMayBeRepairedButDoesNotBecomeLarge() throws Exception {
    standIn("getent", "exit 0");
    run("exit 1", "place.sh", "upgrade", "q-9").success();
    standIn("getent", "exit 2");
    var ran = run("exit 1", "place.sh", "upgrade", "q-9");
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("Repair it first");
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

  /// Real nodes that start empty with the same flags get the same cluster id again, as the pods of
  /// a reinstalled Helm release do.
  @Test
  void backupsOfAnEarlierInstallationAreNeverDeleted() throws Exception {
    try (var cluster = Cluster.of(1, "chart-retention").startAll()) {
      var quorate = "exec '%s' \"$@\"".formatted(Built.ROOT.resolve("packaging/bin/quorate"));
      variables.put("QUORATE_LIB", Built.LIB.toAbsolutePath().toString());
      variables.put("QUORATE_ENDPOINTS", cluster.endpoints());
      var good = data.resolve("20200101T000000Z");
      cluster.command("snapshot", "save", good.toString(), "--all-groups").success();
      cluster.kill(1);
      cluster.wipe(1);
      cluster.startAll();
      var expired = data.resolve("20200102T000000Z");
      var recent = data.resolve("20200103T000000Z");
      for (var backup : List.of(expired, recent)) {
        cluster.command("snapshot", "save", backup.toString(), "--all-groups").success();
      }

      assertThat(run(quorate, "backup.sh", data.toString(), "2").success())
          .contains("kept 20200101T000000Z");

      assertThat(expired).doesNotExist();
      for (var backup : List.of(good, recent, data.resolve("latest"))) {
        assertThat(backup.resolve("default.db")).exists();
      }
    }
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
    variables.putAll(INSTALLED);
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
  void upgradeContinuesPastAPodThatItReplaces() throws Exception {
    standIn("bash", "case $3 in q-0.nodes) false;; q-*) echo HTTP/1.1 200 X;; esac");
    variables.putAll(INSTALLED);
    run("", "check.sh", "q", "nodes", "3", "q-0 ").success();
    assertThat(run("", "check.sh", "q", "nodes", "3", "q-1 ").exit()).isOne();
  }

  @Test
  void restoreNeitherOverwritesOtherDataNorPassesThemOff() throws Exception {
    var ran = run("exit 1", "restore.sh", "backup", "claim/backup");
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("the volume has other data");
    Files.writeString(Path.of(data + ".source"), "claim/backup\n");
    run("exit 1", "restore.sh", "backup", "claim/backup").success();
    assertThat(run("exit 1", "restore.sh", "other", "claim/other").exit()).isOne();
    assertThat(data).exists();
  }

  @Test
  void nodeStartsOnlyAfterItsRestoreHasSucceeded() throws Exception {
    Files.delete(data);
    assertThat(run("exit 1", "restore.sh", "typo", "claim/typo").exit()).isOne();
    assertThat(run("", "start.sh").err()).contains("does not begin an empty cluster");
    // The exit code 3 says that a group was left out.
    run("mkdir \"$5\"; exit 3", "restore.sh", "backup", "claim/backup").success();
    variables.put("RESTORES", "true");
    run("", "start.sh").success();
    assertThat(run("exit 1", "restore.sh", "backup", "claim/backup").success()).contains("before");
  }

  @Test
  void releaseThatHasServedNeitherFoundsNorRestoresAgain() throws Exception {
    Files.delete(data);
    var quorate = "echo \"state=$QUORATE_DEFAULT_INITIAL_CLUSTER_STATE\"";
    assertThat(run(quorate, "start.sh").success()).isEqualTo("state=");
    variables.put("FOUNDED", "claim/backup");
    assertThat(run(quorate, "start.sh").success()).isEqualTo("state=existing");
    assertThat(run("mkdir \"$5\"", "restore.sh", "backup", "claim/backup").err())
        .contains("its volume is lost");
    assertThat(data).doesNotExist();
    run("mkdir \"$5\"", "restore.sh", "other", "claim/other").success();
  }

  /// A Helm release before version 0.9.0 has not recorded its installed values, so they are empty.
  @ParameterizedTest
  @CsvSource({
    "'', safe, '', 3, 0.9.0 first",
    "legacy, safe, 3, 3, defaults=legacy",
    "'', '', '', 0, 0.9.0 first",
    "legacy, legacy, 0, 0, ''",
    "safe, safe, 3, 3, ''",
    "legacy, '', 1, 2, ''",
    "legacy, '', 0, 2, more than one step",
    "legacy, '', 3, 1, more than one step"
  })
  void upgradeFitsTheInstalledRelease(
      String installed, String assumed, String installedStep, String step, String refusal)
      throws Exception {
    standIn("bash", "echo HTTP/1.1 200 X");
    variables.putAll(Map.of("INSTALLED_DEFAULTS", installed, "ASSUMED_DEFAULTS", assumed));
    variables.putAll(Map.of("INSTALLED_STEP", installedStep, "STEP", step));
    var ran = run("", "check.sh", "q", "nodes", "3");
    assertThat(ran.exit()).isEqualTo(refusal.isEmpty() ? 0 : 1);
    assertThat(ran.err()).contains(refusal);
  }
}
