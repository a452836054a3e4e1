package io.quorate.bench.counts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints the counts of this checkout beside the recorded ones, and names each rise.
@Command(
    name = "bench/counts",
    description =
        "Counts the work of three nodes for each main call, and compares it with bench/counts.tsv."
            + " A rise is reported, and is no failure.",
    mixinStandardHelpOptions = true)
public final class CountsCommand implements Callable<Integer> {
  private static final Path RECORDED = Path.of("bench/counts.tsv");

  @Option(
      names = "--baseline",
      paramLabel = "PROGRAM",
      description = "Compare with another build instead: the path of its quorate.")
  @Nullable Path baseline;

  @Option(names = "--record", description = "Write the counts to bench/counts.tsv.")
  boolean records;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new CountsCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Counts before;
    if (baseline == null) {
      try {
        before = Files.exists(RECORDED) ? Counts.ofTsv(Files.readString(RECORDED)) : new Counts();
      } catch (IllegalArgumentException e) {
        System.err.printf("bench: cannot read %s: %s%n", RECORDED, e.getMessage());
        return 2;
      }
    } else if (Files.isRegularFile(baseline)) {
      System.err.println("Counting the work of the baseline.");
      before = CountedCalls.of(baseline);
    } else {
      System.err.printf(
          "bench: %s does not exist: name the program quorate of a build%n", baseline);
      return 2;
    }
    System.err.println("Counting the work of this checkout.");
    var now = CountedCalls.of(Path.of("quorate"));
    System.out.println(now.table(before));
    System.out.printf("In brackets: %s%n", baseline == null ? RECORDED : baseline);
    var rises = now.risesSince(before);
    rises.forEach(line -> System.out.println("RISE  " + line));
    if (records) {
      Files.writeString(RECORDED, now.toTsv());
    } else if (!rises.isEmpty() && baseline == null) {
      System.out.println("Take a rise back, or accept it with bench/counts --record.");
    }
    return 0;
  }
}
