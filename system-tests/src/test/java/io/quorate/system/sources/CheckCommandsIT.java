package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the commands of `.ci` in a small clone, in which one script stands for Maven and the
/// simulator.
class CheckCommandsIT {
  /// Notes its arguments. If they match `FAILS`, it fails. If they match `STOPS`, it interrupts the
  /// whole command, as Ctrl-C does. If they match `CALLS`, it runs the command `CALLED`.
  private static final String STAND_IN =
      """
      #!/bin/sh
      echo "$0 $*" >>calls.log
      case "$*" in
        *"${FAILS:-nothing}"*) exit 1 ;;
        *"${STOPS:-nothing}"*) kill -INT 0 ;;
        *"${CALLS:-nothing}"*) eval "$CALLED" ;;
        *package) mkdir -p system-tests/target cli/target/classes
          touch system-tests/target/classpath cli/target/quorate-1.tar.gz ;;
      esac
      """;

  private static final Pattern PART = Pattern.compile("(?m)^== part (\\w+)");
  private static final String UNIT_TESTS = "cli/src/test/java/io/quorate/cli/";
  private static final String SYSTEM_TESTS = "system-tests/src/test/java/io/quorate/system/";
  private static final String MUTANTS = "simulation/src/test/%s/io/quorate/simulation/mutants/";

  /// Spelled in two pieces, because `TagsTest` would take it for a page of the real checkout.
  private static final String PAGE = "docs/guides/spring.%s".formatted("md");

  @TempDir Path clone;

  @BeforeEach
  void createClone() throws Exception {
    write("stand-in", STAND_IN);
    write("pom.xml", "<module>cli</module>");
    write("cli/src/main/java/Main.java", "");
    write("docs/images/plot.svg", "");
    write("models/search.py", "");
    write(PAGE, "");
    write(UNIT_TESTS + "QuickTest.java", "");
    write(UNIT_TESTS + "SlowTest.java", "@Tag(\"slow\")");
    write(SYSTEM_TESTS + "PlainIT.java", "/// Unlike [Ledger].");
    write(
        SYSTEM_TESTS + "faults/KillIT.java", "@Tag(Suite.FAULTS)\nimport io.quorate.system.Load;");
    write(SYSTEM_TESTS + "SpringIT.java", "@Tag(Programs.TAG)\n\"%s\"".formatted(PAGE));
    write(SYSTEM_TESTS + "Load.java", "Ledger.check();");
    write(SYSTEM_TESTS + "Ledger.java", "");
    write(UNIT_TESTS + "NamedTest.java", "");
    write(
        MUTANTS.formatted("java") + "MutantTest.java", "@Tag(\"slow\")\n@Tag(\"mutants\")\nMutant");
    write(MUTANTS.formatted("java") + "Mutant.java", "");
    write(MUTANTS.formatted("resources") + "M01.txt", "fails S1: cli.NamedTest name");
    shell(
            """
            mkdir -p bin .build packaging/bin compat/etcd && cp -r '%s' . && chmod +x stand-in
            for each in bin/mvn quorate; do cp stand-in $each; done
            for each in .ci/tools .build/report compat/etcd/check models/lint models/run; do cp /bin/true $each; done
            printf '#!/bin/sh\\necho jdk' >packaging/bin/find-jdk && chmod +x packaging/bin/find-jdk
            mkdir jdk && echo 25 >jdk/release
            printf '%%s\\n' target jdk '*.log' >.gitignore
            git init -q && git add . && git -c user.name=test -c user.email=test commit -qm first
            """
                .formatted(Built.ROOT.resolve(".ci")))
        .success();
  }

  private void write(String file, String content) throws IOException {
    Files.createDirectories(clone.resolve(file).getParent());
    Files.writeString(clone.resolve(file), content + "\n");
  }

  /// The command gets a process group of its own, so that its signal does not reach the test.
  private Ran shell(String command) throws Exception {
    var line = Cluster.interruptible(List.of("setsid", "-w", "sh", "-c", command));
    var builder = new ProcessBuilder(line).directory(clone.toFile());
    builder.environment().remove("SEED");
    builder.environment().merge("PATH", clone.resolve("bin") + ":", (old, bin) -> bin + old);
    return Cluster.run(builder);
  }

  /// The parts that a successful command has run, separated by spaces.
  private String partsRunBy(String command) throws Exception {
    var parts = PART.matcher(shell(command).success()).results().map(part -> part.group(1));
    return String.join(" ", parts.toList());
  }

  /// The calls of the stand-in since the last question.
  private List<String> calls() throws Exception {
    var calls = Files.readAllLines(clone.resolve("calls.log"));
    Files.writeString(clone.resolve("calls.log"), "");
    return calls;
  }

  @Test
  void commandsShareOneBuildAndTheirResults() throws Exception {
    assertThat(partsRunBy(".ci/run")).isEqualTo("build lint sources verify doors");
    assertThat(partsRunBy(".ci/full"))
        .isEqualTo("unit models mutants seeds manual system faults judge upgrade");
    assertThat(partsRunBy(".ci/release")).isEqualTo("soak consumers zookeeper deployment");
    assertThat(calls()).filteredOn(call -> call.endsWith(" package")).hasSize(1);

    assertThat(shell(".ci/release").success()).endsWith("All 18 parts passed.");
    assertThat(calls()).isEmpty();
    assertThat(partsRunBy(".ci/full --again judge")).isEqualTo("judge");
  }

  /// `lint` and `sources` check the edited files themselves, and `build` puts them into the
  /// package.
  @ParameterizedTest
  @CsvSource({
    "plot.svg, build sources manual",
    "spring.md, build sources manual consumers",
    "QuickTest.java, build lint sources verify",
    "SlowTest.java, build lint sources unit",
    "PlainIT.java, build lint sources system",
    "KillIT.java, build lint sources faults",
    "Ledger.java, build lint sources faults",
    "NamedTest.java, build lint sources verify mutants",
    "search.py, build lint sources models",
    "M01.txt, build lint sources mutants"
  })
  void editVoidsOnlyThePartsThatReadTheFile(String file, String parts) throws Exception {
    shell(".ci/release && echo edit >>$(git ls-files '*%s')".formatted(file)).success();

    assertThat(partsRunBy(".ci/release")).isEqualTo(parts);
  }

  @ParameterizedTest
  @CsvSource({
    "echo edit >>cli/src/main/java/Main.java",
    "touch cli/src/main/java/New.java",
    "rm cli/src/main/java/Main.java",
    "echo edit >>pom.xml",
    "chmod +x cli/src/main/java/Main.java",
    "export MAVEN_OPTS=-Dmaven.test.failure.ignore",
    "echo 26 >jdk/release"
  })
  void changeOfTheProductVoidsAllResults(String change) throws Exception {
    var all = partsRunBy(".ci/release");

    assertThat(partsRunBy(change + " && .ci/release")).isEqualTo(all);
  }

  @Test
  void commitVoidsNothing() throws Exception {
    shell("echo edit >>pom.xml && .ci/run").success();

    assertThat(partsRunBy("git -c user.name=test -c user.email=test commit -qam edit && .ci/run"))
        .isEmpty();
  }

  /// Those classes may be from sources that have been changed back since.
  @Test
  void classesOfAnotherBuildAreNotTested() throws Exception {
    shell(".ci/run && touch -d tomorrow cli/target/classes/Main.class").success();

    assertThat(shell(".ci/full unit").out()).contains("another build has changed its files");
    assertThat(calls().reversed().get(1)).endsWith(" package");
  }

  @Test
  void runEndsAtItsFirstFailureAndGoesOnThere() throws Exception {
    var ran = shell("FAILS=groups=sources .ci/run");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).endsWith("Parts that passed: 2, failed: 1, did not run: 2.");
    assertThat(partsRunBy(".ci/run")).isEqualTo("sources verify doors");
  }

  @Test
  void nothingIsTestedAfterAFailedBuild() throws Exception {
    assertThat(shell("FAILS=package .ci/full").exit()).isOne();
    assertThat(shell("FAILS=package .ci/full unit").exit()).isOne();

    assertThat(calls()).hasSize(2).allMatch(call -> call.endsWith(" package"));
  }

  @Test
  void failureHidesNoOtherPartAndIsNotForgotten() throws Exception {
    var commit = shell("git rev-parse --short=8 HEAD").success();
    var ran = shell("FAILS=groups=sweeps .ci/full");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out())
        .containsPattern("seeds +%s +1000000 +0:\\d\\d:\\d\\d +FAILED".formatted(commit))
        .containsPattern("upgrade +%s +- +\\S+ +passed".formatted(commit))
        .endsWith("Parts that passed: 13, failed: 1, did not run: 0.");
    var calls = calls();
    assertThat(calls).anyMatch(call -> call.contains("--placement"));

    assertThat(shell(".ci/full --continue").exit()).as("a failure is not repeated").isOne();
    assertThat(calls()).isEmpty();
    assertThat(shell(".ci/full").success())
        .containsPattern("seeds .* passed, but failed before with the same inputs")
        .endsWith("All 14 parts passed.");
    assertThat(calls()).as("the seeds are fixed").hasSize(5).isSubsetOf(calls);
    assertThat(clone.resolve("target/checks/seeds.previous.log")).exists();
  }

  @Test
  void interruptedRunIsContinued() throws Exception {
    var ran = shell("STOPS=judge.seed exec .ci/full");
    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).endsWith("Parts that passed: 12, failed: 0, did not run: 2.");

    assertThat(partsRunBy(".ci/full --continue")).isEqualTo("judge upgrade");
  }

  @Test
  void editDuringAPartVoidsItOnlyIfThePartReadsTheFile() throws Exception {
    shell("CALLS=judge.seed CALLED='echo edit >>%s' .ci/full judge".formatted(PAGE)).success();

    var ran = shell("CALLS=soak.seed CALLED='echo edit >>pom.xml' .ci/release soak");
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("soak does not count", "pom.xml");
  }

  @Test
  void secondRunInACheckoutIsRefused() throws Exception {
    var ran = shell("CALLS=soak.seed CALLED='.ci/search judge' .ci/release soak");

    assertThat(ran.out()).contains("Another command of .ci is running");
    assertThat(calls()).noneMatch(call -> call.contains("judge"));
  }

  @Test
  void lostResultsDoNotPass() throws Exception {
    var ran = shell("CALLS=soak.seed CALLED='rm -r target' .ci/release unit soak");

    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).endsWith("did not run: 18.");
  }

  @ParameterizedTest
  @CsvSource({"rm -rf .git", "echo junk >.git/index", "echo { >>.ci/inputs.awk"})
  void noResultIsKeptIfTheInputsAreUnknown(String damage) throws Exception {
    var all = partsRunBy(damage + " && .ci/run");

    assertThat(partsRunBy(".ci/run")).isEqualTo(all).endsWith("doors");
  }

  @ParameterizedTest
  @CsvSource({
    "head -c 900 /dev/zero >lint.inputs",
    "echo x y passed >lint.result",
    ": >lint.result"
  })
  void damagedResultIsNotKept(String damage) throws Exception {
    shell(".ci/run && cd target/checks && " + damage).success();

    assertThat(partsRunBy(".ci/run --continue")).isEqualTo("lint");
  }

  @Test
  void earlierResultsDoNotStandInForARepetition() throws Exception {
    shell(".ci/full unit judge && echo edit >>" + PAGE).success();

    assertThat(shell("FAILS=package .ci/full --again unit judge").exit()).isOne();
    assertThat(partsRunBy(".ci/full unit judge")).isEqualTo("build unit judge");
  }

  @Test
  void partOfALongerCommandIsRefusedWithThatCommand() throws Exception {
    assertThat(shell(".ci/full soak").err()).endsWith("Run: .ci/release soak");
    assertThat(shell(".ci/run sweeps").err()).contains("The parts are: build lint");
  }

  @Test
  void onlyTheSearchTakesOtherSeeds() throws Exception {
    assertThat(shell("SEED=7 .ci/full").err()).contains("SEED=7 .ci/search");
    shell(".ci/full judge").success();
    calls();

    shell("SEED=7 .ci/search seeds").success();
    assertThat(shell("SEED=8 .ci/search --continue judge").err()).contains("has the seed 7");
    assertThat(shell("SEED=08 .ci/search").err()).contains("without leading zeros");
    shell(".ci/search --continue judge").success();
    assertThat(calls()).hasSize(6).allMatch(call -> call.matches(".*(from[ =]|seed=)7( .*)?"));
    shell(".ci/search seeds").success();
    assertThat(calls()).hasSize(5).allMatch(call -> call.matches(".*from[ =]\\d{13}( .*)?"));
    assertThat(partsRunBy(".ci/full judge")).as("a search keeps its results apart").isEmpty();
  }
}
