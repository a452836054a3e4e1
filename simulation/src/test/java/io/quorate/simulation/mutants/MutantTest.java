package io.quorate.simulation.mutants;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.simulation.scenarios.fixtures.Variants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that the simulator detects deliberate bugs.
@Tag("full")
@Tag("mutants")
class MutantTest {
  private static final String OURS = "io.quorate.";
  private static final String ALL = "ALL";
  private static final String HISTORY = "HISTORY";

  /// Number of quickly detected mutants to run, and of benign ones.
  private static final int KILLED = 6;

  private static final int BENIGN = 1;
  private static final int SOON = 6;

  /// A mutant counts as undetected after this multiple of its usual number of seeds.
  private static final int PATIENCE = 20;

  private static final int BENIGN_SEEDS = 20;

  /// Distance between streams of seeds.
  private static final long STREAM = 1_000_000_000L;

  static final Path ROOT = Path.of(System.getProperty("basedir", "."), "..");

  private final MutantCompiler compiler = new MutantCompiler(ROOT);

  /// A bug may show with only one protocol.
  @BeforeAll
  static void runAllVariants() {
    System.setProperty(Variants.FULL, "true");
  }

  private static List<Mutant> mutants() {
    var only = System.getProperty("mutants.only", ".*");
    return Mutant.all().stream().filter(mutant -> mutant.id().matches(only)).toList();
  }

  private static List<Mutant> scriptedMutants() {
    return mutants().stream().filter(mutant -> !mutant.scripts().isEmpty()).toList();
  }

  private MutantLoader load(Mutant mutant) throws IOException {
    return new MutantLoader(ROOT, compiler.compile(mutant));
  }

  private static long firstSeed() {
    return Long.getLong("mutants.from", 0);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void fitsAndCompiles(Mutant mutant) throws Exception {
    assertThat(compiler.compile(mutant)).isNotEmpty();
  }

  private static List<String> scripts() {
    return scriptedMutants().stream()
        .flatMap(mutant -> mutant.scripts().stream())
        .map(Mutant.Script::test)
        .distinct()
        .toList();
  }

  /// The tests that fail with a mutant must pass without one in the same environment.
  @ParameterizedTest
  @MethodSource("scripts")
  void scenariosPassWithoutMutants(String test) throws Exception {
    var scripts = new Scripts(new MutantLoader(ROOT, Map.of()));
    assertThat(scripts.failing(OURS + test)).isEmpty();
  }

  /// A scenario must fail with its bug, or it tests nothing.
  @ParameterizedTest
  @MethodSource("scriptedMutants")
  void scenariosFailWithTheirMutants(Mutant mutant) throws Exception {
    var scripts = new Scripts(load(mutant));
    for (var script : mutant.scripts()) {
      assertThat(scripts.failing(OURS + script.test(), script.name()))
          .as("what fails of %s", script)
          .anyMatch(failing -> failing.contains(script.name()));
    }
  }

  /// Runs a few mutants, chosen by the first seed.
  @Test
  void mutantsAreCaught() throws Exception {
    long from = firstSeed();
    for (var mutant : drawn(from)) {
      int most = mutant.isBenign() ? BENIGN_SEEDS : PATIENCE * mutant.usually();
      var kill =
          new Hunt(load(mutant), mutant.hunted()).hunt(from, most, Long.MAX_VALUE, ALL).kill();
      System.out.printf("%-5s %s%n", mutant.id(), kill.map(Object::toString).orElse("survives"));
      if (mutant.isBenign()) {
        assertThat(kill).as("invariants violated by mutant %s", mutant).isEmpty();
      } else if (kill.isEmpty()) {
        fail("mutant %s survives %d seeds from %d".formatted(mutant, most, from));
      }
    }
  }

  private static List<Mutant> drawn(long from) {
    var mutants = new ArrayList<>(mutants());
    Collections.shuffle(mutants, new Random(from));
    var soon = mutants.stream().filter(each -> each.isCaughtWithin(SOON));
    var drawn = new ArrayList<>(soon.limit(KILLED).toList());
    mutants.stream().filter(Mutant::isBenign).limit(BENIGN).forEach(drawn::add);
    return drawn;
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
