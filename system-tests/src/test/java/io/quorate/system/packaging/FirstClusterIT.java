package io.quorate.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.DebianPrograms;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the guide to a first cluster as one script.
///
/// It follows the guide's advice for one host. The script has a network and processes of its own,
/// so the guide's ports stay as they are, and nothing outlives it.
@Tag(Suite.MANUAL)
class FirstClusterIT {
  private static final Pattern COMMANDS = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

  /// The stand-ins for `ssh` and `scp`.
  private static final Pattern FUNCTIONS = Pattern.compile("(?m)^- `(\\w+\\(\\) .*)`$");

  /// The first lines of the script. They make `mvn` do nothing, because the build has already made
  /// the package.
  private static final String PROLOGUE =
      """
      set -e
      ip link set lo up
      mvn() { :; }
      """;

  /// The reader leaves this command running in another terminal.
  private static final String DEV = "quorate dev\n";

  private static final String DEV_IN_BACKGROUND =
      "quorate dev >dev.log 2>&1 & until grep -qs Ctrl-C dev.log; do sleep 0.2; done\n";

  /// The reader has ended `quorate dev` before this command, so its ports are free.
  private static final String CERTS = "quorate certs ";

  private static final String ASKS_FOR_PASSWORD = "quorate user add root\n";
  private static final String STOP = "kill $(cat prometheus.pid)";

  /// The guide promises that the password opens the console, which logs in like this command.
  private static final String CONSOLE_LOGIN = "quorate user list --user root:secret\n";

  @Test
  void commandsSecureAClusterAndSurviveTheLossOfAZone(@TempDir Path home) throws Exception {
    assumeTrue(Files.exists(Built.ARCHIVE), "the package is missing: build it with -Pdist");
    var guide =
        Files.readString(Built.ROOT.resolve("docs/guides/first-cluster.md"))
            .replace("10.0.0.", "127.0.0.");
    var functions =
        FUNCTIONS
            .matcher(guide)
            .results()
            .map(line -> line.group(1) + "\n")
            .collect(Collectors.joining());
    var script =
        COMMANDS
            .matcher(guide)
            .results()
            .map(block -> block.group(1).equals(DEV) ? DEV_IN_BACKGROUND : block.group(1))
            .map(block -> block.replace(ASKS_FOR_PASSWORD, "echo secret | " + ASKS_FOR_PASSWORD))
            .map(block -> block.startsWith(CERTS) ? "kill $! && wait $!\n" + block : block)
            .map(block -> block.contains(STOP) ? CONSOLE_LOGIN + block : block)
            .collect(Collectors.joining("", PROLOGUE + functions, ""));
    var shell =
        new ProcessBuilder(
            "unshare",
            "--map-root-user",
            "--net",
            "--pid",
            "--kill-child",
            "--mount-proc",
            "bash",
            "-c",
            script);
    var prometheus = DebianPrograms.find("prometheus", "prometheus").getParent();
    shell.environment().put("HOME", home.toString());
    shell.environment().put("QUORATE_JDK", System.getProperty("java.home"));
    shell.environment().merge("PATH", prometheus.toString(), (path, more) -> path + ":" + more);

    var printed =
        Cluster.run(shell.directory(Built.ROOT.toFile()), Duration.ofMinutes(5)).success();

    assertThat(printed)
        .containsSubsequence(
            "hello",
            "3 of 3 nodes up",
            "zone-1  zone-2  zone-3",
            "authentication is on",
            "paid",
            "exit code 1", // the application may not write to the group default
            "backup/orders.db",
            "QuorateNodeDown",
            "2 of 3 nodes up",
            "exit code 1",
            "order/2  shipped",
            "shipped", // from the node that has returned
            "replaced n3",
            "3 of 3 nodes up",
            "order/2  shipped",
            "shop"); // in the list of users
    assertThat(home.resolve("first-cluster/backup/orders.db")).isNotEmptyFile();
  }
}
