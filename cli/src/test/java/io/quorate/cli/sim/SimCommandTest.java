package io.quorate.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("slow")
class SimCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    var commandLine = new CommandLine(new SimCommand());
    commandLine.setOut(new PrintWriter(out));
    commandLine.setErr(new PrintWriter(err));
    commandLine.setExecutionExceptionHandler((e, command, result) -> {
      command.getErr().println(e.getMessage());
      return e instanceof IllegalArgumentException ? 2 : 1;
    });
    return commandLine.execute(arguments);
  }

  @Test
  void oneSeedEndsWithASummaryLine() {
    assertThat(run("--seed", "7")).isZero();
    assertThat(out.toString().strip()).endsWith("seed 7, no violation");
  }

  @Test
  void changesSwitchProtocols() {
    assertThat(run("--changes", "--seed", "7", "--faults", "calm", "--protocol", "zab")).isZero();
    assertThat(out.toString()).contains("(group switched)", "seed 7, no violation");
  }

  @Test
  void traceHasALinePerEventAndIsReproducible() {
    run("--seed", "3", "--keep", "none", "--nodes", "3", "--trace");
    var first = out.toString().lines().filter(line -> line.contains(" node ")).toList();
    out.getBuffer().setLength(0);
    run("--seed", "3", "--keep", "none", "--nodes", "3", "--trace");
    assertThat(out.toString().lines().filter(line -> line.contains(" node ")).toList())
        .isEqualTo(first)
        .hasSizeGreaterThan(1_000);
  }

  @Test
  void manySeedsRunOnAllCores() {
    assertThat(run("--seeds", "6", "--from", "1", "--threads", "3")).isZero();
    assertThat(out.toString()).contains("6 seeds from 1 ").contains("no violation");
  }

  @ParameterizedTest
  @CsvSource({
    "--protocol chubby, --protocol must be one of raft",
    "--nodes 12, --nodes must be from 1 to 9",
    "--seeds 0, --seeds and --threads must be at least 1",
    "--faults rain, --faults must be calm or swarm",
    "--keep 3, --trace and --keep need --seed",
    "--trace, --trace and --keep need --seed",
    "--seed 1 --keep x, '--keep must be a list of numbers such as 3,17, or none'",
    "--seed 1 --keep=-1, --keep must be a list of numbers",
    "--minutes NaN, --minutes must be from 0 to 600",
    "--minutes 1e9, --minutes must be from 0 to 600"
  })
  void wrongUsageGetsASentence(String arguments, String sentence) {
    assertThat(run(arguments.split(" ", -1))).isEqualTo(2);
    assertThat(err.toString()).contains(sentence);
  }

  @Test
  void seedThatCannotBeRunFailsTheSweep() {
    var sweep =
        new SeedSweep(
            _ -> {
              throw new StackOverflowError();
            },
            7,
            3,
            1);

    assertThatThrownBy(() -> sweep.run(new PrintWriter(new StringWriter())))
        .hasMessageContaining("seed 7 could not be run");
  }
}
