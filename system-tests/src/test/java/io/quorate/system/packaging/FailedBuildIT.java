package io.quorate.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The scripts that call Maven show why it has failed, and keep its log. They run in a small clone,
/// with a script in the place of Maven.
@Tag(Suite.LINT)
class FailedBuildIT {
  private static final String RELEASE = "packaging/release out";
  private static final Pattern LOG = Pattern.compile("The whole log is in (.*)\\.$");

  @TempDir Path clone;

  @BeforeEach
  void createClone() throws Exception {
    var script =
        """
        cd '%s' && cp --parents -t "$OLDPWD" quorate .build/* packaging/release packaging/bin/find-jdk \
          bench/run bench/micro bench/counts bench/machines/run && cd "$OLDPWD" &&
        git init -q && git add . && git -c user.name=test -c user.email=test commit -qm first
        """
            .formatted(Built.ROOT);
    Cluster.run(shell(script)).success();
  }

  private ProcessBuilder shell(String command) {
    return new ProcessBuilder("sh", "-c", command).directory(clone.toFile());
  }

  /// @param maven the body of the script that stands for Maven
  /// @return the error output of the command
  private String failureOf(String command, String maven) throws Exception {
    var standIn = Files.writeString(clone.resolve("mvn"), "#!/bin/sh\n" + maven);
    assertThat(standIn.toFile().setExecutable(true)).isTrue();
    var ran = Cluster.run(shell("PATH=$PWD:$PATH BUILT=false " + command));
    assertThat(ran.exit()).as(ran.err()).isOne();
    return ran.err();
  }

  private static Path logOf(String failure) {
    var log = LOG.matcher(failure);
    assertThat(log.find()).as(failure).isTrue();
    return Path.of(log.group(1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        RELEASE,
        "./quorate",
        "bench/run",
        "bench/micro",
        "bench/counts",
        "bench/machines/run"
      })
  void causeIsShownInsteadOfTheStackTrace(String command) throws Exception {
    var failure =
        failureOf(
            command,
            """
            echo '[INFO] Scanning for projects'
            echo '[ERROR] an early error'
            seq -f '[WARNING] number %g' 100
            echo 'The package lacks its AOT caches'
            echo '[ERROR] Command execution failed.'
            seq -f '    at org.apache.maven.Frame.call (Frame.java:%g)' 100
            echo 'Caused by: java.io.IOException: the root cause'
            seq -f '\tat org.apache.maven.Frame.call(Frame.java:%g)' 100
            exit 1
            """);

    assertThat(failure)
        .contains("an early error", "lacks its AOT caches", "execution failed", "the root cause")
        .doesNotContain("Frame.java", "Scanning", "getcwd");
    assertThat(logOf(failure)).content().contains("Scanning", "Frame.java:100");
  }

  @Test
  void killedBuildIsNamed() throws Exception {
    var failure = failureOf(RELEASE, "echo '[INFO] Compiling'; kill -KILL $$");

    assertThat(failure).contains("could not build the package", "killed by signal 9");
    assertThat(logOf(failure)).content().contains("Compiling");
  }

  @Test
  void laterStepOfAReleaseIsNamedAndLeavesOnlyTheLog() throws Exception {
    var failure = failureOf(RELEASE, "echo '[WARNING] harmless'");

    assertThat(failure)
        .contains("could not unpack the package", "tar.gz")
        .doesNotContain("harmless");
    assertThat(logOf(failure)).content().contains("harmless");
    assertThat(clone.toFile().list((_, name) -> name.startsWith("out")))
        .containsExactly(logOf(failure).getFileName().toString());
  }
}
