package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a copy of the commands of `.ci`, for which one script stands for Maven and the simulator.
@Tag(Suite.LINT)
class CheckCommandsIT {
  /// A stand-in script that logs its arguments. If they contain the value of the variable `AT`, it
  /// runs the command in the variable `DO`.
  private static final String STAND_IN =
      """
      #!/bin/sh
      echo "$*" >>calls.log
      case "$*" in *"${AT:-nothing}"*) eval "$DO" ;; esac
      """;

  private static final Pattern PART = Pattern.compile("(?m)^== part ([\\w-]+)");

  @TempDir Path copy;

  @BeforeEach
  void copyCommands() throws Exception {
    Files.writeString(copy.resolve("stand-in"), STAND_IN);
    shell(
            """
            set -e
            mkdir -p bin packaging/bin compat/etcd examples models system-tests/target
            cp -r '%s' .
            chmod +x stand-in
            touch system-tests/target/classpath
            for each in bin/mvn quorate; do cp stand-in $each; done
            for each in .ci/tools packaging/bin/find-jdk compat/etcd/check examples/lint models/lint models/run; do
              cp /bin/true $each
            done
            printf '#!/bin/sh\\necho; echo disk 0 0 ${FREE_MIB:-5000}' >bin/df
            chmod +x bin/df
            """
                .formatted(Built.ROOT.resolve(".ci")))
        .success();
  }

  /// The command gets a process group of its own, so that its signal does not reach the test.
  private Ran shell(String command) throws Exception {
    var line = Cluster.interruptible(List.of("setsid", "-w", "sh", "-c", command));
    var builder = new ProcessBuilder(line).directory(copy.toFile());
    builder.environment().remove("SEED");
    builder.environment().merge("PATH", copy.resolve("bin") + ":", (old, bin) -> bin + old);
    return Cluster.run(builder);
  }

  private static List<String> partsOf(String output) {
    return PART.matcher(output).results().map(part -> part.group(1)).toList();
  }

  private List<String> calls() throws Exception {
    return Files.readAllLines(copy.resolve("calls.log"));
  }

  @Test
  void runBuildsFromScratchAndCallsTheTestCommand() throws Exception {
    var output = shell("bash .ci/run").success();

    assertThat(partsOf(output)).containsExactly("build", "lint", "verify", "doors");
    assertThat(output).containsPattern("doors +\\d+\\.\\d +passed\ntotal +\\d+\\.\\d +passed$");
    assertThat(calls().getFirst()).contains(" clean ");
    assertThat(calls()).anyMatch(call -> call.startsWith("verify "));
  }

  @Test
  void namedPartsRunAfterABuild() throws Exception {
    assertThat(partsOf(shell(".ci/full judge").success())).containsExactly("package", "judge");
    assertThat(partsOf(shell(".ci/full judge build").success())).containsExactly("build", "judge");
  }

  @Test
  void runEndsAtItsFirstFailure() throws Exception {
    var ran = shell("AT=tags=lint DO='exit 1' .ci/run");

    assertThat(ran.exit()).isOne();
    assertThat(partsOf(ran.out())).containsExactly("build", "lint");
    assertThat(ran.out()).containsPattern("doors +0.0 +not run");
  }

  @Test
  void failureHidesNoOtherPartOfTheLongerCommands() throws Exception {
    var ran = shell("AT=--local-reads DO='echo broken; exit 1' .ci/full");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out())
        .containsPattern("seeds .* FAILED, see target/checks/seeds.log")
        .containsPattern("upgrade .* passed\ntotal .* FAILED$");
    assertThat(calls()).anyMatch(call -> call.contains("--placement"));
    assertThat(copy.resolve("target/checks/seeds.log")).hasContent("broken");
  }

  @Test
  void nothingIsTestedAfterAFailedBuild() throws Exception {
    for (var command : List.of(".ci/full", ".ci/full unit")) {
      var ran = shell("AT=package DO='exit 1' " + command);

      assertThat(ran.exit()).isOne();
      assertThat(partsOf(ran.out())).hasSize(1);
    }
  }

  @Test
  void interruptedCommandFails() throws Exception {
    var ran = shell("AT=judge.seed DO='kill -INT 0' exec .ci/full");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).containsPattern("judge .* FAILED.*\nupgrade .* not run");
  }

  @Test
  void fullDiskIsNamed() throws Exception {
    var ran = shell("FREE_MIB=100 .ci/run");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).contains("100 MiB are free");
  }

  @Test
  void secondCommandInACheckoutIsRefused() throws Exception {
    var ran = shell("AT=soak.seed DO='.ci/search judge' .ci/release soak");

    assertThat(ran.out()).contains("Another command of .ci is running");
    assertThat(calls()).noneMatch(call -> call.contains("judge"));
  }

  @Test
  void unknownPartIsRefused() throws Exception {
    var ran = shell(".ci/run lint nothing");

    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.err()).contains("The parts are: build lint");
    assertThat(shell(".ci/full soak").err()).endsWith("Run: .ci/release soak");
    assertThat(shell(".ci/full --again").err()).contains("There is no option --again");
    assertThat(copy.resolve("calls.log")).doesNotExist();
  }

  @Test
  void onlyTheSearchTakesOtherSeeds() throws Exception {
    assertThat(shell("SEED=7 .ci/full").err()).contains("SEED=7 .ci/search");
    assertThat(shell("SEED=08 .ci/search").err()).contains("without leading zeros");

    shell("SEED=7 .ci/search").success();
    assertThat(calls())
        .filteredOn(call -> !call.endsWith(" package"))
        .isNotEmpty()
        .allMatch(call -> call.matches(".*(from[ =]|seed=)7( .*)?"));
  }

  @Test
  void nightlyWorkflowRunsEachPart() throws Exception {
    var jobs =
        shell(
            "sed -n 's/^ *- parts: //p' '%s/.github/workflows/nightly.yml'".formatted(Built.ROOT));

    assertThat(jobs.success().split("\\s+", -1))
        .containsExactlyInAnyOrderElementsOf(partsOf(shell(".ci/release").success()));
  }
}
