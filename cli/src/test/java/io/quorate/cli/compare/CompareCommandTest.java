package io.quorate.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.settings.Protocols;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("slow")
class CompareCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir Path directory = Path.of("");

  private int run(String... arguments) {
    var commandLine = new CommandLine(new CompareCommand());
    commandLine.setOut(new PrintWriter(out));
    commandLine.setErr(new PrintWriter(err));
    commandLine.setExecutionExceptionHandler((e, command, result) -> {
      command.getErr().println(e.getMessage());
      return e instanceof IllegalArgumentException ? 2 : 1;
    });
    return commandLine.execute(arguments);
  }

  private int simulate(String seed, Path page, Path json) {
    return run(
        "--simulated-only",
        "--nodes=3",
        "--seeds=1",
        "--seed=" + seed,
        "--output=" + page,
        "--json=" + json);
  }

  @Test
  void sameSeedsGiveSameResults() throws IOException {
    var page = directory.resolve("page.html");
    var json = directory.resolve("1.json");
    var again = directory.resolve("2.json");
    var another = directory.resolve("3.json");
    assertThat(simulate("1", page, json)).as(err.toString()).isZero();
    assertThat(out.toString())
        .contains(Protocols.names())
        .contains("What a write costs", "Partitions of 3 nodes", "Recommendations");
    assertThat(page).content().startsWith("<!DOCTYPE html>");
    simulate("1", page, again);
    simulate("2", page, another);
    assertThat(metrics(again)).isEqualTo(metrics(json));
    assertThat(metrics(another)).isNotEqualTo(metrics(json));
  }

  private static String metrics(Path json) throws IOException {
    var text = Files.readString(json);
    return text.substring(text.indexOf("\"metrics\""));
  }

  @ParameterizedTest
  @CsvSource({
    "--simulated-only --real-only, --simulated-only and --real-only exclude each other",
    "--seeds 0, --seeds must be from 1 to 10000",
    "'--nodes 3,12', '--nodes must be from 3 to 9, not 12'",
    "'--nodes 3,3', --nodes contains a size twice",
    "--nodes 1, '--nodes must be from 3 to 9, not 1'",
    "--output /no/such/directory/page.html, directory /no/such/directory does not exist",
    "--output /, '--output / cannot be written'",
    "--json /no/such/directory/page.json, directory /no/such/directory does not exist",
    "--data-dir /no/such/directory, is not a writable directory",
    "--writes 5, need --round-trips",
    "'--round-trips 30,80', fit no number of regions",
    "--round-trips 501, must be milliseconds from 0 to 500",
    "'--round-trips eu:us=80,eu:asia=90', --round-trips lacks asia:us",
    "'--round-trips eu:us=80,us:eu=90', contains us:eu twice",
    "'--round-trips eu:us=80,90', must name two regions each",
    "--round-trips eu:us/east=80, 'hyphens or underscores, and not \"us/east\"'",
    "--round-trips eu:eu=80, must name two regions each",
    "--round-trips eu:us=80 --clients asia, the regions are eu and us",
    "--round-trips eu:us=80 --clients eu=0, a weight above 0",
    "--round-trips 80 --writes 101, --writes must be a percentage",
    "--round-trips 80 --writes-per-second 0, must be from 1 to 1000",
    "--quick=x, --quick",
    "--seeds many, --seeds"
  })
  void wrongUsageGetsASentenceBeforeAnythingIsDone(String arguments, String sentence) {
    assertThat(run(arguments.split(" ", -1))).isEqualTo(2);
    assertThat(err.toString().lines().findFirst())
        .as("a measurement would have printed its progress first")
        .hasValueSatisfying(first -> assertThat(first).contains(sentence));
    assertThat(out.toString()).isEmpty();
  }
}
