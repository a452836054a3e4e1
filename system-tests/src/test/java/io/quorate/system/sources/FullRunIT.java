package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `.ci/full` and `.ci/search` in a clone in which one script stands for Maven, the simulator
/// and `.ci/run`.
class FullRunIT {
  /// Notes its arguments. If they match `FAILS`, it fails. If they match `STOPS`, it interrupts the
  /// whole command, as Ctrl-C does. If they match `EDITS`, it changes the code. If they match
  /// `CALLS`, it runs the command `CALLED`.
  private static final String STAND_IN =
      """
      #!/bin/sh
      echo "$0 $*" >>target/calls
      case "$*" in
        *"${FAILS:-nothing}"*) exit 1 ;;
        *"${STOPS:-nothing}"*) kill -INT 0 ;;
        *"${EDITS:-nothing}"*) echo changed >source ;;
        *"${CALLS:-nothing}"*) eval "$CALLED" ;;
      esac
      """;

  @TempDir Path clone;

  @BeforeEach
  void createClone() throws Exception {
    Files.writeString(clone.resolve("stand-in"), STAND_IN);
    shell(
            """
            mkdir -p bin target .build packaging/bin && cp -r '%s' . && chmod +x stand-in
            for each in bin/mvn quorate .ci/run; do cp stand-in $each; done
            for each in .ci/tools .build/report packaging/bin/find-jdk; do cp /bin/true $each; done
            echo target >.gitignore
            git init -q && git add . && git -c user.name=test -c user.email=test commit -qm first
            """
                .formatted(Built.ROOT.resolve(".ci")))
        .success();
  }

  /// The command gets a process group of its own, so that its signal does not reach the test.
  private Ran shell(String command) throws Exception {
    var line = Cluster.interruptible(List.of("setsid", "-w", "sh", "-c", command));
    var builder = new ProcessBuilder(line).directory(clone.toFile());
    builder.environment().remove("SEED");
    builder.environment().merge("PATH", clone.resolve("bin") + ":", (old, bin) -> bin + old);
    return Cluster.run(builder);
  }

  /// The calls of the stand-in since the last question.
  private List<String> calls() throws Exception {
    var calls = Files.readAllLines(clone.resolve("target/calls"));
    Files.writeString(clone.resolve("target/calls"), "");
    return calls;
  }

  @Test
  void failureHidesNoOtherPart() throws Exception {
    var commit = shell("git rev-parse --short=8 HEAD").success();
    var ran = shell("FAILS='--seeds 3000' .ci/full");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out())
        .containsPattern("seeds +%s +1000000 +0:\\d\\d:\\d\\d +FAILED".formatted(commit))
        .containsPattern("zookeeper +%s +in the tests +\\S+ +passed".formatted(commit))
        .endsWith("Parts that passed: 11, failed: 1, did not run: 0.");
    var calls = calls();
    assertThat(calls).hasSize(14).anyMatch(call -> call.contains("--placement"));

    assertThat(shell(".ci/full --continue").exit()).as("a failure is not repeated").isOne();
    assertThat(calls()).isEmpty();
    assertThat(shell(".ci/full").success()).endsWith("All 12 parts passed.");
    assertThat(calls()).as("the seeds are fixed").isEqualTo(calls);
  }

  @Test
  void interruptedRunIsContinued() throws Exception {
    var ran = shell("STOPS=judge.seed exec .ci/full");
    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).endsWith("Parts that passed: 7, failed: 0, did not run: 5.");
    calls();

    assertThat(shell(".ci/full --continue").success()).endsWith("All 12 parts passed.");
    assertThat(calls()).hasSize(5).first().asString().contains("judge.seed");
  }

  @Test
  void verdictHoldsForOneStateOfTheCode() throws Exception {
    assertThat(shell(".ci/full unit").success()).endsWith("only 1 of the 12 parts ran.");
    assertThat(shell(".ci/full --continue soak").success()).endsWith("2 of the 12 parts ran.");

    var changed = shell("EDITS=judge.seed .ci/full --continue judge");
    assertThat(changed.exit()).isOne();
    assertThat(changed.err()).contains("The code has changed during the part judge");
    var refused = shell(".ci/full --continue");
    assertThat(refused.exit()).isEqualTo(2);
    assertThat(refused.err()).contains("Begin a new one");
  }

  @Test
  void secondRunInACheckoutIsRefused() throws Exception {
    var ran = shell("CALLS=soak.seed CALLED='.ci/search judge' .ci/full soak");

    assertThat(ran.out()).contains("Another .ci/full or .ci/search is running");
    assertThat(calls()).hasSize(1);
  }

  @Test
  void lostResultsDoNotPass() throws Exception {
    var ran = shell("CALLS=soak.seed CALLED='rm -r target' .ci/full unit soak");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).endsWith("did not run: 2.");
  }

  @Test
  void newRunKeepsTheLogsOfTheLastOne() throws Exception {
    shell(".ci/full unit && .ci/full soak").success();

    assertThat(clone.resolve("target/full.previous/unit.log")).exists();
  }

  @Test
  void onlyTheSearchTakesOtherSeeds() throws Exception {
    assertThat(shell("SEED=7 .ci/full").err()).contains("SEED=7 .ci/search");

    shell("SEED=7 .ci/search seeds").success();
    assertThat(shell("SEED=8 .ci/search --continue judge").err()).contains("has the seed 7");
    assertThat(shell("SEED=08 .ci/search").err()).contains("without leading zeros");
    shell(".ci/search --continue judge").success();
    assertThat(calls()).hasSize(4).allMatch(call -> call.matches(".*(from |seed=)7( .*)?"));
    shell(".ci/search seeds").success();
    assertThat(calls()).hasSize(3).allMatch(call -> call.matches(".*from \\d{13}"));
  }
}
