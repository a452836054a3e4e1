package io.quorate.simulation.mutants;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.TestExecutionResult.Status;

/// Checks that the scenarios and the simulator detect each deliberate bug. With the profile `slow`,
/// two mutants run at a time.
@Tag("slow")
@Tag("mutants")
class MutantTest {
  private static final String ALL = "ALL";
  private static final String HISTORY = "HISTORY";

  /// A mutant counts as undetected after this multiple of its usual number of seeds.
  private static final int PATIENCE = 20;

  private static final int BENIGN_SEEDS = 20;

  /// The distance between the first seeds of two independent series of runs.
  private static final long STREAM = 1_000_000_000L;

  static final Path ROOT = Path.of(System.getProperty("basedir", "."), "..");

  /// All mutants share the original code, so that the JVM compiles it once.
  static final Scripts ORIGINAL = new Scripts(new MutantLoader(ROOT, Map.of()));

  /// A bug may show with only one protocol. The scenarios run without the invariant checks, because
  /// their own assertions must fail.
  @BeforeAll
  static void runAllVariantsUnwatched() {
    System.setProperty(Variants.FULL, "true");
    System.setProperty(Scenario.UNWATCHED, "true");
  }

  @AfterAll
  static void watchAgain() {
    System.clearProperty(Scenario.UNWATCHED);
  }

  private static List<Mutant> mutants() {
    var only = System.getProperty("mutants.only", ".*");
    return Mutant.all().stream().filter(mutant -> mutant.id().matches(only)).toList();
  }

  private static MutantLoader load(Mutant mutant) throws IOException {
    return new MutantLoader(ROOT, new MutantCompiler(ROOT).compile(mutant));
  }

  private static long firstSeed() {
    return Long.getLong("mutants.from", 0);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  @Execution(ExecutionMode.CONCURRENT)
  void mutantDoesWhatItsFileSays(Mutant mutant) throws Exception {
    long start = System.nanoTime();
    var loader = load(mutant);
    var findings = new ArrayList<String>();
    for (var script : mutant.scripts()) {
      failScenario(mutant, script, loader);
      findings.add("fails " + script.scenario());
    }
    if (mutant.isBenign()) {
      findings.add(passSeeds(mutant, loader));
    } else if (mutant.scripts().isEmpty()) {
      findings.add(failSeed(mutant, loader));
    }
    System.out.printf(
        Locale.ROOT,
        "%-6s %5.1f s  %s%n",
        mutant.id(),
        (System.nanoTime() - start) / 1e9,
        String.join("; ", findings));
  }

  /// A scenario must pass without the bug and fail with it, or it tests nothing.
  private static void failScenario(Mutant mutant, Mutant.Script script, MutantLoader loader)
      throws ClassNotFoundException {
    var played = new Scripts(loader).runNamed(script, ORIGINAL);
    assertThat(played)
        .as("one of the tests %s fails with the mutant %s", script, mutant)
        .anyMatch(Scripts.Played::showsBug);
    assertThat(ORIGINAL.repeat(played.getLast()))
        .as("the test that fails with the mutant %s, without the bug", mutant.id())
        .extracting(test -> test.result().getStatus())
        .containsExactly(Status.SUCCESSFUL);
  }

  private static String failSeed(Mutant mutant, MutantLoader loader)
      throws ReflectiveOperationException {
    int most = PATIENCE * mutant.usually();
    var result = new Hunt(loader, mutant.hunted()).hunt(firstSeed(), most, Long.MAX_VALUE, ALL);
    assertThat(result.kill())
        .as("one of %s seeds from %s detects the mutant %s", most, firstSeed(), mutant)
        .isPresent();
    return "breaks %s at seed number %s, usually within %s"
        .formatted(result.kill().orElseThrow().invariant(), result.seeds(), mutant.usually());
  }

  private static String passSeeds(Mutant mutant, MutantLoader loader)
      throws ReflectiveOperationException {
    var hunt = new Hunt(loader, mutant.hunted());
    assertThat(hunt.hunt(firstSeed(), BENIGN_SEEDS, Long.MAX_VALUE, ALL).kill())
        .as("the invariant that the benign mutant %s breaks", mutant)
        .isEmpty();
    return "is benign, and passes %s seeds as it must".formatted(BENIGN_SEEDS);
  }

  /// Prints a table of all mutants with the median number of seeds over several streams.
  @Test
  @EnabledIfSystemProperty(named = "mutants.streams", matches = "\\d+")
  void table() throws Exception {
    long from = firstSeed();
    int streams = Integer.getInteger("mutants.streams");
    int most = Integer.getInteger("mutants.seeds", 1_000);
    long seconds = Long.getLong("mutants.seconds", 300);

    System.out.printf("mutants: first seeds %d + i * %d%n", from, STREAM);
    row("id", "mutant", "all", "history alone", "scenarios");
    for (var mutant : mutants()) {

      var hunt = new Hunt(load(mutant), mutant.hunted());
      row(
          mutant.id(),
          mutant.title(),
          taken(hunt, from, streams, most, seconds, ALL),
          taken(hunt, from, streams, most, seconds, HISTORY),
          mutant.scripts().stream().map(Mutant.Script::scenario).distinct().collect(joining(", ")));
    }
  }

  private static void row(String id, String title, String all, String history, String scenarios) {
    System.out.printf(
        Locale.ROOT,
        "| %-5s | %-60s | %-14s | %-14s | %-12s |%n",
        id,
        title,
        all,
        history,
        scenarios);
  }

  private static String taken(
      Hunt hunt, long from, int streams, int most, long seconds, String checks) {
    var catches = new ArrayList<Hunt.Result>();
    for (int stream = 0; stream < streams; stream++) {
      catches.add(hunt.hunt(from + stream * STREAM, most, seconds * 1_000_000_000L, checks));
    }
    catches.sort(
        Comparator.<Hunt.Result, Boolean>comparing(each -> each.kill().isEmpty())
            .thenComparingInt(Hunt.Result::seeds));
    var median = catches.get(catches.size() / 2);
    var promises = new LinkedHashSet<String>();
    catches.forEach(each -> each.kill().map(Hunt.Kill::invariant).ifPresent(promises::add));
    return (median.kill().isEmpty() ? "over " : "")
        + median.seeds()
        + " "
        + String.join(", ", promises);
  }
}
