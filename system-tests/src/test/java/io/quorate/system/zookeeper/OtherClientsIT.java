package io.quorate.system.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import io.quorate.system.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Curator, kazoo, and the clients in C and Go use a tree.
@Tag(Suite.ZOOKEEPER)
class OtherClientsIT {
  private static final Path C_CLIENT = Path.of("/usr/lib/zookeeper/bin/cli_mt");

  /// Curator's test classes that shorten ZooKeeper's interval for deleting empty containers. The
  /// other classes need the default of a minute, because they expect such a container to stay.
  private static final String NEED_FAST_SWEEPS =
      ".*\\.Test(PersistentTtlNode|SimpleDistributedQueue|InterProcess(Multi|Semaphore)?Mutex)$";

  private static TreeCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = TreeCluster.withGroup(3, "clients");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String run(String folder, String... command) throws Exception {
    var builder =
        new ProcessBuilder(command).directory(OutsideProgram.HOME.resolve(folder).toFile());
    builder.environment().put("ZOOKEEPER", cluster.addresses());
    var ran = Cluster.run(builder, Duration.ofMinutes(30));
    return ran.success() + ran.err();
  }

  /// `-Dcurator.classes=REGEX` runs only some classes.
  @Test
  void curatorPassesItsOwnTestsOfRecipes() throws Exception {
    var wanted = System.getProperty("curator.classes", ".*");
    int passed = runCuratorTests(cluster, "(?!%s)(%s)".formatted(NEED_FAST_SWEEPS, wanted));
    try (var fast = TreeCluster.withGroup(3, "fast-sweeps", "--zookeeper-sweep-interval=100ms")) {
      passed += runCuratorTests(fast, "(?=%s)(%s)".formatted(NEED_FAST_SWEEPS, wanted));
    }
    assertThat(passed).isPositive();
    System.out.println("Curator: " + passed + " tests passed");
  }

  /// Runs the classes that match a pattern through a follower, and returns the number of tests.
  private static int runCuratorTests(TreeCluster tree, String classes) throws Exception {
    var command =
        OutsideProgram.command("curator", "-Dtree.port=" + tree.port(tree.awaitLeader() % 3 + 1));
    command.addAll(List.of("curator-left-out.txt", classes));
    var printed = run("", command.toArray(String[]::new));
    printed.lines().filter(line -> line.startsWith("Repeated: ")).forEach(System.out::println);
    var summary = Pattern.compile("(\\d+) tests passed, 0 failed").matcher(printed);
    assertThat(summary.find()).isTrue();
    return Integer.parseInt(summary.group(1));
  }

  @Test
  void kazooRunsItsRecipes() throws Exception {
    var programs = Programs.fromPyPi("kazoo==2.11.0", "ruff==0.17.9");
    run("kazoo", programs.resolve("ruff").toString(), "check", "--no-cache");
    assertThat(run("kazoo", programs.resolve("python").toString(), "-B", "test_kazoo.py"))
        .contains("Ran 7 tests", "OK");
  }

  @Test
  void goClientLocksAndWatches() throws Exception {
    var go = Tools.onPath("go").orElseThrow(() -> Tools.missing("go", "install Go")).toString();
    run("go", go, "vet");
    assertThat(run("go", go, "test", "-count=1", "-v")).contains("PASS: TestLockExcludes");
  }

  @Test
  void clientInCWritesReadsAndWatches() throws Exception {
    if (!Files.isExecutable(C_CLIENT)) {
      throw Tools.missing("cli_mt", "install zookeeper-bin");
    }
    // The client takes whatever one read of its input returns as one command, so the script pauses
    // between lines.
    var script =
        """
        (for line in 'create /c' 'create +es /c/n' 'get /c' 'set /c hello' 'get /c' 'ls /c' 'delete /c' quit; do
          sleep 0.5; echo "$line"
        done) | %s "$ZOOKEEPER"
        """
            .formatted(C_CLIENT);
    assertThat(run("", "sh", "-c", script))
        .contains(
            "CONNECTED_STATE",
            "/c/n0000000000",
            "CHANGED_EVENT",
            "value_len = 5",
            "hello",
            "rc = -111");
  }
}
